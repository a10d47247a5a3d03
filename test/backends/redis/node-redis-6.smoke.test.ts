import { CLIENTS } from "../../support/clients.ts";
import { conforms } from "../../support/conformance.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";

conforms(CLIENTS["node-redis 6"]!, { only: SHORT_SUITE });
