/** vitest loads each setup file again for every test file, but its imports only once per worker. */
import "./equal-bytes.ts";
import "./patient-waits.ts";
import "./seeded-properties.ts";
import { trapDroppedFields } from "./trap-dropped-fields.ts";

trapDroppedFields();
