// Prints the copies and executions of commands over REST. The server drops the response to the third one and
// to the pipeline.
import { upstash } from "../../../adapters/upstash.ts";
import { sendCounted } from "../../support/redis/copies.ts";

const [url = "", token = ""] = process.argv.slice(2);
const transport = upstash({ url, token });

const results = [];
for (const name of ["first", "second", "dropped"]) results.push(await sendCounted(transport, name));
results.push(...(await Promise.all(["piped", "dropped too"].map((name) => sendCounted(transport, name)))));
console.log(JSON.stringify(results));
