import type { Secret } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { container, importInMemory, type TestImportResult } from "../testing/imported.ts";

const VALUE = "hunter-1";

function importService(fields: string, isOnServers = true): TestImportResult {
  const texts = {
    "compose.yaml": `services: {app: {image: app, ${fields}}}
configs: {text: {content: "a=$SALT"}, variable: {environment: SALT}, file: {file: .env}}`,
    "base.yaml": "services: {app: {environment: [A=$SALT]}}",
    ".env": `SALT=${VALUE}`,
    "odd.env": `A[0]=${VALUE}`,
  };
  return importInMemory(texts, { production: isOnServers ? { servers: 1 } : undefined });
}

function publicText({ objects, ...remarks }: TestImportResult): string {
  return JSON.stringify([
    remarks,
    Object.entries(objects).filter(([id]) => !id.startsWith("Secret/")),
  ]);
}

describe("values of variables on servers", () => {
  it.each([
    "env_file: .env",
    "env_file: odd.env",
    'environment: {A: "x${SALT}y"}',
    'environment: ["A=${NONE:-$SALT}"]',
    "environment: [SALT]",
    "environment: {SALT: null}",
    "extends: {file: base.yaml, service: app}",
    `command: "serve --salt 'a $SALT'"`,
    "entrypoint: [serve, --salt=$SALT]",
    "healthcheck: {test: ping $SALT}",
    "healthcheck: {test: [CMD, ping, $SALT]}",
    "pre_stop: [{command: stop $SALT}]",
    "post_start: [{command: [start], environment: [A=$SALT]}]",
    "configs: [text]",
    "configs: [variable]",
    "configs: [file]",
    'volumes: ["./.env:/app/.env:ro"]',
  ])("are only in Secrets for %s", (fields) => {
    expect(publicText(importService(fields, false))).toContain(VALUE);
    expect(publicText(importService(fields))).not.toContain(VALUE);
  });

  it("are only in Secrets if they come from the .env of an included project", () => {
    const texts = {
      "compose.yaml": "include: [other/compose.yaml]",
      "other/compose.yaml": "services: {app: {image: app, environment: [SALT, A=$SALT]}}",
      "other/.env": `SALT=${VALUE}`,
    };
    expect(publicText(importInMemory(texts, { production: { servers: 1 } }))).not.toContain(VALUE);
  });

  it("reach commands by reference, while literal settings stay readable", () => {
    const { objects } = importService(
      "command: serve --salt=$SALT, healthcheck: {test: ping $SALT}, environment: [A=$$B]",
    );
    expect(objects).toMatchObject({
      "Secret/app-secrets": {
        data: {
          SAGONG_ARGUMENT_1: btoa(`--salt=${VALUE}`),
          SAGONG_HEALTH_TEST: btoa(`ping ${VALUE}`),
        },
      },
      "Deployment/app": container({
        args: ["serve", "$(SAGONG_ARGUMENT_1)"],
        env: [
          { name: "A", value: "$B" },
          { name: "SAGONG_ARGUMENT_1" },
          { name: "SAGONG_HEALTH_TEST" },
        ],
        readinessProbe: { exec: { command: ["/bin/sh", "-c", 'eval "$SAGONG_HEALTH_TEST"'] } },
      }),
    });
  });

  it("reach a health check without a shell as the same words", () => {
    const { objects } = importService(`healthcheck: {test: [CMD, ping, "a b'$$c", $SALT]}`);
    expect(objects).toMatchObject({
      "Secret/app-secrets": {
        data: { SAGONG_HEALTH_TEST: btoa(`'ping' 'a b'\\''$c' '${VALUE}'`) },
      },
      "Deployment/app": container({
        readinessProbe: { exec: { command: ["/bin/sh", "-c", 'eval "exec $SAGONG_HEALTH_TEST"'] } },
      }),
    });
  });

  it("are only in Secrets for the hooks of a backup, which still fail with their pipeline", () => {
    const texts = {
      "compose.yaml": `x-backup: {repository: /backups, environment: {RESTIC_PASSWORD: a}}
services: {app: {image: app, volumes: ["data:/d"], x-backup: {dump: dump $SALT | gzip, restore: [load, $SALT]}}}
volumes: {data: {}}`,
      ".env": `SALT=${VALUE}`,
    };
    const result = importInMemory(texts, { production: { servers: 1 } });
    expect(publicText(result)).not.toContain(VALUE);
    const { data } = result.objects["Secret/app-secrets"] as Secret; // The id has the kind.
    expect(atob(data?.["SAGONG_BACKUP_DUMP"] ?? "")).toContain("set -o pipefail");
  });
});
