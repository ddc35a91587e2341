import { transportSuite } from "../testing/transport-suite.ts";

transportSuite("grpc-js");
