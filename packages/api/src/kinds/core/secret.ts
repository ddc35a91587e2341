import { encodeUtf8 } from "@sagong/base";
import type { Secret } from "../../gen/core-v1.ts";
import { SECRETS } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateSecret, validateSecretUpdate } from "./config-map-and-secret-rules.ts";

export const SECRET: KindDefinition<Secret> = {
  ...SECRETS,
  singular: "secret",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "secrets" },
  defaults: mergeStringData,
  strategy: clientOwnedStrategy<Secret>(),
  rules: { ...METADATA_ONLY, always: validateSecret, update: validateSecretUpdate },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Type", ({ type = "" }) => type),
    column("Data", ({ data = {} }) => Object.keys(data).length),
    AGE,
  ],
  selectableFields: [{ name: "type", read: ({ type = "" }) => type }],
};

/** `stringData` is write-only: its values are moved to `data`. */
function mergeStringData({ stringData, ...secret }: Secret): Secret {
  const added = Object.entries(stringData ?? {}).map(([key, text]) => [
    key,
    encodeUtf8(text).toBase64(),
  ]);
  return {
    ...secret,
    type: secret.type ?? "Opaque",
    ...(added.length > 0 ? { data: { ...secret.data, ...Object.fromEntries(added) } } : {}),
  };
}
