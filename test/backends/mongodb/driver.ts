// Lets code outside this folder use the driver that is installed here.
export { MongoClient } from "mongodb";
