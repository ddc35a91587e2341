/** Helpers for JSON Patch paths in mutating policies (k8s.io/apiserver/pkg/cel/library/jsonpatch.go). */
import { declareFunction, type Overload, READS_FIRST } from "../language/functions.ts";

export const JSON_PATCHES: readonly Overload[] = [
  declareFunction(
    "jsonpatch.escapeKey(string): string",
    (key: string) => key.replaceAll("~", "~0").replaceAll("/", "~1"),
    READS_FIRST,
  ),
];
