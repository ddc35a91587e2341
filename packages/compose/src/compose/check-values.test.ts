import { expect, it } from "vitest";
import { importInMemory } from "../testing/imported.ts";

const importWith = (fields: string) => importInMemory(`services: {web: {image: x, ${fields}}}`);

it.each([
  ["restart: alwys", 'services.web.restart is "alwys", expected no, always,'],
  ["pull_policy: alway", 'services.web.pull_policy is "alway", expected always,'],
  ["deploy: {mode: globl}", 'services.web.deploy.mode is "globl", expected replicated,'],
  [
    "deploy: {restart_policy: {condition: never}}",
    'services.web.deploy.restart_policy.condition is "never", expected none, on-failure or any',
  ],
  ["ports: [{target: 80, mode: hst}]", 'services.web.ports[0].mode is "hst", expected host'],
  ["volumes: ['./a:b']", 'services.web.volumes[0].target is "b", expected an absolute path'],
  ["expose: ['80:80']", 'services.web.expose[0] is "80:80", expected a port of the container'],
])("checkValues() refuses %s", (fields, message) => {
  expect(() => importWith(fields)).toThrow(message);
});

it.each([
  "restart: no",
  "restart: 'on-failure:3'",
  "restart: unless-stopped",
  "restart: '${UNSET:-}'",
  "pull_policy: every_12h",
  "deploy: {mode: replicated-job, restart_policy: {condition: any}}",
  "expose: [80, '90-91', 53/udp]",
])("checkValues() accepts %s", (fields) => {
  expect(Object.keys(importWith(fields).objects)).not.toEqual([]);
});
