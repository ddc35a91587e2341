/**
 * Converts `healthcheck` to a readiness probe. A liveness probe would be wrong: Docker does not
 * restart an unhealthy container, but only delays the services that depend on it.
 */
import type { Probe } from "@sagong/api/gen/core-v1";
import { parseDurationMs } from "@sagong/base";
import { type Fields, unexpected } from "../source/fields.js";
import { httpCheckOf } from "../source/http-check.js";
import { shellWords } from "./shell-words.js";

/** Docker's default timeout of a check. Kubernetes' default is one second. */
const TIMEOUT_SECONDS = 30;
const RETRIES = 3;

export function readinessOf(service: Fields): Probe | undefined {
  const check = service.fields("healthcheck");
  if (check.keys.length === 0) return undefined;
  const [kind = "", ...words] = check.texts("test");
  const isOff = check.flag("disable") === true || kind === "NONE";
  const period = seconds(check, "interval");
  const timeout = seconds(check, "timeout") ?? TIMEOUT_SECONDS;
  const retries = check.integer("retries") ?? RETRIES;
  // These fields are not needed, because a starting pod is not ready anyway.
  check.pass("start_period", "start_interval");
  check.loseRest();
  if (isOff) return undefined;
  if (kind === "") {
    check.remarks.lose(check.path, "has no test: the test of the image is not known here");
    return undefined;
  }
  return {
    ...actionOf(kind, words, check),
    ...(period === undefined ? {} : { periodSeconds: period }),
    timeoutSeconds: timeout,
    ...(retries === RETRIES || retries === 0 ? {} : { failureThreshold: retries }),
  };
}

function actionOf(kind: string, words: readonly string[], check: Fields): Probe {
  const path = check.at("test");
  if (kind !== "CMD" && kind !== "CMD-SHELL") {
    throw unexpected(
      path,
      [kind, ...words],
      `a text, or a list that begins with "CMD" or "CMD-SHELL"`,
    );
  }
  const [line = ""] = words;
  const isPlain = kind === "CMD" || !/[$`;&<>()]|\|(?!\|)/.test(withoutExit(line));
  const plain =
    kind === "CMD" ? words : isPlain ? shellWords(withoutExit(line), path, check.remarks) : [];
  const httpGet = httpCheckOf(plain);
  if (httpGet) return { httpGet };
  return { exec: { command: kind === "CMD" ? words : ["/bin/sh", "-c", line] } };
}

/** Removes the exit command: `curl … || exit 1` has the same result as `curl …`. */
function withoutExit(line: string): string {
  return line.replace(
    /\s*(?:>\s*\/dev\/null(?:\s+2>&1)?)?\s*\|\|\s*(?:exit\s+1|false)\s*;?\s*$/,
    "",
  );
}

/** A duration in whole seconds, as probes require. */
function seconds(fields: Fields, key: string): number | undefined {
  const text = fields.text(key);
  if (text === undefined || text === "") return undefined;
  return durationSeconds(text, fields.at(key));
}

export function durationSeconds(text: string, path: string): number {
  const ms = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  if (ms === undefined || ms < 0) throw unexpected(path, text, "a duration such as 30s or 1m30s");
  return Math.max(1, Math.ceil(ms / 1_000));
}
