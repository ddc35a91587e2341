import { expect, it } from "vitest";
import { importInMemory } from "../testing/imported.ts";

const ON_SERVERS = { production: { servers: 3 }, environment: { RESTIC_PASSWORD: "hunter2" } };
const SETTINGS = "repository: /mnt/backups, environment: { RESTIC_PASSWORD: }";

const project = (settings: string, hooks = ""): string => `
x-backup: { ${settings} }
services:
  db: { image: "postgres:17", volumes: ["data:/data"], x-backup: { ${hooks} } }
  cache: { image: redis, volumes: ["cache:/data"], x-backup: false }
  web: { image: nginx }
volumes: { data: {}, cache: {} }
`;

it("x-backup becomes a Secret, and annotations of the pods with volumes", () => {
  const text = project(
    `${SETTINGS}, keep: { daily: 7, weekly: 4 }`,
    "dump: pg_dump, restore: [psql, -1]",
  );
  const { objects, notes } = importInMemory(text, ON_SERVERS);
  expect(objects["Secret/sagong-backup"]).toHaveProperty("data", {
    RESTIC_PASSWORD: "aHVudGVyMg==",
    repository: "L21udC9iYWNrdXBz",
    keep: "ZGFpbHk9Nyx3ZWVrbHk9NA==",
  });
  const annotations = {
    "sagong.dev/backup": "sagong-backup",
    "sagong.dev/backup-dump": "pg_dump",
    "sagong.dev/backup-restore": '["psql","-1"]',
  };
  expect(objects["StatefulSet/db"]).toMatchObject({
    spec: { template: { metadata: { annotations } } },
  });
  expect(JSON.stringify([objects["StatefulSet/cache"], objects["Deployment/web"]])).toMatch(
    /^(?!.*backup).*redis.*nginx/,
  );
  expect(notes.join("\n")).toContain("x-backup.repository: is lost with its server");
});

it("x-backup has no effect and needs no password outside of servers", () => {
  const { objects, losses } = importInMemory(project(SETTINGS, "dump: pg_dump"));
  expect(JSON.stringify([objects, losses])).not.toContain("backup");
});

it("a scheduled job asks for backups of its volume, with its pause", () => {
  const text = project(SETTINGS, "pause: 1m").replace("db: {", 'db: { x-schedule: "@daily",');
  const annotations = { "sagong.dev/backup": "sagong-backup", "sagong.dev/backup-pause": "1m" };
  expect(importInMemory(text, ON_SERVERS).objects["CronJob/db"]).toMatchObject({
    spec: { jobTemplate: { spec: { template: { metadata: { annotations } } } } },
  });
});

it.each([
  ["repository: /mnt", "", /x-backup.environment.RESTIC_PASSWORD is missing.*outside the servers/],
  ["repository: /mnt, environment: { PATH: /x }", "", "x-backup.environment.PATH is not allowed"],
  [`${SETTINGS}, schedule: often`, "", 'x-backup.schedule is "often"'],
  [SETTINGS, "pause: long", 'services.db.x-backup.pause: "long" is invalid'],
  [SETTINGS, "restore: psql", "services.db.x-backup.dump is missing"],
])("x-backup with %s is refused", (settings, hooks, message) => {
  expect(() => importInMemory(project(settings, hooks), ON_SERVERS)).toThrow(message);
});
