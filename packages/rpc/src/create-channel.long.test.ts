import { transportSuite } from "./testing/transport-suite.ts";

transportSuite("http2");
