import { CLIENTS } from "../../support/clients.ts";
import { conforms } from "../../support/conformance.ts";

conforms(CLIENTS["node-redis 6"]!);
