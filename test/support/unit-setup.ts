/** vitest loads each setup file again for every test file, but its imports only once per worker. */
import "./equal-bytes.js";
import "./patient-waits.js";
import "./seeded-properties.js";
import { trapDroppedFields } from "./trap-dropped-fields.js";

trapDroppedFields();
