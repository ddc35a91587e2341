import { expect, it } from "vitest";
import { importInMemory } from "../testing/imported.ts";

it.each([
  [
    "{depends_on: [bb]}",
    'services.web.depends_on is "bb", expected a service of this project (did you mean db?)',
  ],
  [
    "{depends_on: {bb: {condition: service_started, required: false}}}",
    'services.web.depends_on is "bb", expected a service of this project',
  ],
  ["{links: ['db', 'cache:c']}", 'services.web.links[1] is "cache", expected a service'],
  [
    "{volumes: ['visits:/a', 'vists:/data']}",
    'services.web.volumes[1] is "vists", expected a name that is defined in the top-level volumes (did you mean visits?)',
  ],
  [
    "{volumes: [{type: volume, source: v, target: /v}]}",
    'services.web.volumes[0] is "v", expected',
  ],
  ["{networks: [default, back]}", 'services.web.networks is "back", expected a name'],
  ["{configs: [c]}", 'services.web.configs[0] is "c", expected a name'],
  ["{secrets: [{source: s}]}", 'services.web.secrets[0] is "s", expected a name'],
])("checkReferences() rejects %s, and suggests the intended name", (fields, message) => {
  const text = `
services:
  web: {image: x, <<: ${fields}}
  db: {image: y}
volumes: {visits: }
`;
  expect(() => importInMemory(text)).toThrow(message);
});

it("checkReferences() allows what Compose allows", () => {
  const { losses } = importInMemory(`
services:
  web:
    image: x
    depends_on: {debug: {condition: service_started, required: false}}
    networks: [default]
    volumes: ["/only/target", "./here:/there", "visits:/data", {type: tmpfs, target: /t}]
  debug: {image: x, profiles: [dev], depends_on: [nothing]}
volumes: {visits: }
`);
  expect(losses).toEqual([]);
});

it("a dependency on a service in an inactive profile is reported", () => {
  const { losses } = importInMemory(
    "services: {web: {image: x, depends_on: [debug]}, debug: {image: x, profiles: [dev]}}",
  );
  expect(losses).toEqual([
    "services.web.depends_on.debug: debug is not converted, so nothing waits for it",
  ]);
});

it("an unknown field is reported with the intended name", () => {
  const { losses } = importInMemory("services: {web: {image: x, depend_on: [db]}, db: {image: x}}");
  expect(losses).toEqual(["services.web.depend_on: is unknown (did you mean depends_on?)"]);
});

it("checkReferences() does not require top-level definitions in Compose file format 1", () => {
  const { objects } = importInMemory("web: {image: x, volumes: ['visits:/data']}");
  expect(Object.keys(objects)).toContain("StatefulSet/web");
});
