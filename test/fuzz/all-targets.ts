/** Each file of `targets/`, with the number of cases that `npm test` runs. */
export const SHORT_CASES: Readonly<Record<string, number>> = {
  http1: 1_000,
  http2: 100,
  hpack: 150,
  protobuf: 1_000,
  "kubernetes-protobuf": 300,
  json: 1_000,
  cel: 500,
  "json-path": 1_000,
  tar: 300,
  spdy: 300,
  bbolt: 200,
  "log-file": 300,
  "block-file": 300,
  "env-file": 1_000,
};
