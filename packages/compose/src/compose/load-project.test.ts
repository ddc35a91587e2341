/** These tests cover the rules that test/compose-config observes in `docker-compose config`. */
import { describe, expect, it } from "vitest";
import { type ImportOptions, importFiles } from "../import-files.ts";
import { container, importInMemory, memoryFiles } from "../testing/imported.ts";

type Texts = Readonly<Record<string, string>>;

const load = (texts: Texts, choice: Partial<ImportOptions> = {}) =>
  importFiles({
    paths: ["/shop"],
    files: memoryFiles(texts),
    environment: {},
    profiles: [],
    ...choice,
  });
const web = (fields: string): string => `services: {web: {image: x, ${fields}}}\n`;
const merged = (base: string, over: string) =>
  load({
    "compose.yaml": `${web(base)}secrets: {a: {environment: A}, b: {environment: A}}\n---\n${web(over)}`,
  }).model?.services["web"];

describe("the choice of files", () => {
  it("merges the first override file that it finds, regardless of the main file's name", () => {
    const texts = {
      "compose.yaml": web(""),
      "compose.override.yml": "",
      "compose.override.yaml": "",
    };
    expect(load(texts).project.files).toEqual(["/shop/compose.yaml", "/shop/compose.override.yml"]);
  });

  it("searches parent folders, and prefers the .env in the starting folder", () => {
    const texts = { "compose.yml": web("hostname: $A$B"), ".env": "A=a\nB=b", "sub/.env": "A=c" };
    const { project, model } = load(texts, { paths: ["/shop/sub"] });
    expect(project).toEqual({ name: "shop", folder: "/shop", files: ["/shop/compose.yml"] });
    expect(model?.services["web"]).toMatchObject({ hostname: "cb" });
  });

  it("reads Compose's own variables from an env file", () => {
    const texts = {
      "a.yaml": web("profiles: [one]"),
      "b.yaml": "name: other",
      settings:
        "COMPOSE_FILE=a.yaml,b.yaml\nCOMPOSE_PATH_SEPARATOR=,\nCOMPOSE_PROFILES=two, one\nCOMPOSE_PROJECT_NAME=mine",
    };
    const environment = { COMPOSE_ENV_FILES: "settings" };
    expect(load(texts, { environment }).project).toMatchObject({
      name: "mine",
      files: ["/shop/a.yaml", "/shop/b.yaml"],
    });
    expect(load(texts, { environment, projectName: "flag" }).project.name).toBe("flag");
  });

  it("lets .env refer to a Compose variable that is set later in the same file", () => {
    const texts = { "compose.yaml": web("hostname: $A"), ".env": "A=$COMPOSE_X\nCOMPOSE_X=x" };
    expect(load(texts).model?.services["web"]).toMatchObject({ hostname: "x" });
  });

  it("enables the profile with the empty name only if no other profile is enabled", () => {
    const texts = { "compose.yaml": "services: {a: {image: x}, b: {image: x, profiles: ['', p]}}" };
    expect(load(texts).workloads).toHaveLength(2);
    expect(load(texts, { profiles: ["q"] }).workloads).toHaveLength(1);
  });

  it("names the missing file", () => {
    expect(() => load({ a: "" })).toThrow(
      "/shop has no compose file: expected one of compose.yaml",
    );
    expect(() => load({ ".env": "COMPOSE_FILE=b" })).toThrow(
      "COMPOSE_FILE names /shop/b, expected a file",
    );
  });
});

describe("merging", () => {
  it.each([
    ["dns: 10.0.0.1", "dns: 10.0.0.2", { dns: ["10.0.0.1", "10.0.0.2"] }],
    [
      "extra_hosts: ['h:::1']",
      "extra_hosts: {h: 10.0.0.1}",
      { extra_hosts: { h: ["::1", "10.0.0.1"] } },
    ],
    ["build: ./app", "build: {target: t}", { build: { context: "/shop/app", target: "t" } }],
    ["x-develop: {watch: [a]}", "develop: {watch: [b]}", { develop: { watch: ["a", "b"] } }],
    ["hostname: a", "hostname: null", { hostname: "a" }],
    ["environment: {A: a, B: b}", "environment: {A: !reset null}", { environment: { B: "b" } }],
    ["logging: {driver: a, options: {b: c}}", "logging: {driver: d}", { logging: { driver: "d" } }],
  ])("merges %s with %s", (base, over, fields) => {
    expect(merged(base, over)).toEqual({ image: "x", ...fields });
  });

  it.each([["{A: a, B: b}"], ["[A=a, B=b]"], ["{A: a}", "{B: b}"], ["[A, B=b]", "{A: c}"]])(
    "removes one variable with !reset after %s",
    (...earlier) => {
      const text = [...earlier, "{A: !reset null}"]
        .map((pairs) => `services: {a: {image: x, environment: ${pairs}}}`)
        .join("\n---\n");
      expect(load({ "compose.yaml": text }).model?.services["a"]).toEqual({
        image: "x",
        environment: { B: "b" },
      });
    },
  );

  it("replaces a whole volume or secret with the same target", () => {
    const text = JSON.stringify(
      merged(
        "volumes: ['/a:/t/:ro'], secrets: [a]",
        "volumes: ['/b:/t'], secrets: [{source: b, target: /run/secrets/a}]",
      ),
    );
    expect(text.match(/"source":"[^"]*"|read_only/g)).toEqual(['"source":"/b"', '"source":"b"']);
  });

  it("removes a service with !reset", () => {
    const text = "services: {a: {image: x}, b: {image: x}}\n---\nservices: {b: !reset null}";
    expect(load({ "compose.yaml": text }).workloads.map(({ name }) => name)).toEqual(["a"]);
  });

  it("reads an anchor with many aliases that is merged into many services", () => {
    const aliases = Array.from({ length: 25 }, (_, at) => `V${at}: *one`).join(", ");
    const services = Array.from({ length: 150 }, (_, at) => `s${at}: {<<: *all, extends: base}`);
    const text = `x-a: &one v\nx-b: &all {environment: {${aliases}}}\nservices: {base: {image: x}, ${services.join(", ")}}`;
    expect(load({ "compose.yaml": text }).workloads.at(-1)?.variables).toHaveLength(25);
  });
});

describe("variables", () => {
  it("lets an env file use an earlier file's variables, and lets `environment` unset a variable", () => {
    const [one] = load({
      "compose.yaml": web("env_file: [a, b], environment: {X: , OWN: o}"),
      a: "A=1\nX=old\n",
      b: "B=$A$OWN\nn[0]=2\n",
    }).workloads;
    expect(one?.variableSets.map(({ entries }) => entries)).toEqual([{ A: "1" }, { B: "1o" }]);
    expect(one?.variables.map(({ name }) => name)).toEqual(["n[0]", "OWN"]);
  });

  it("converts booleans to text as Compose does, and keeps numbers with a warning", () => {
    const { objects, losses } = importInMemory(
      web("environment: {A: True, B: 'True', C: 1.10, D: 1.5}"),
    );
    const env = ["true", "True", "1.10", "1.5"].map((value) => ({ value }));
    expect(objects["Deployment/web"]).toMatchObject(container({ env }));
    expect(losses).toEqual([
      expect.stringContaining("services.web.environment.C: is passed on as written"),
    ]);
  });

  it("cuts a command off at a shell operator, with a warning", () => {
    const { objects, losses } = importInMemory(web("command: a 'b;' && c"));
    expect(objects["Deployment/web"]).toMatchObject(container({ args: ["a", "b;"] }));
    expect(losses).toEqual([expect.stringContaining("services.web.command: ends before &")]);
  });
});

describe("files that Compose refuses", () => {
  it.each([
    ["environment: ", "services.web.environment: is empty"],
    ["user: 1000", "services.web.user: is 1000, which Compose refuses because it expects a text"],
    ["scale: 2, deploy: {replicas: 3}", "services.web.scale: is 2 while deploy.replicas is 3"],
    ["scale: 2, container_name: ab", "services.web.container_name: is one name for 2 containers"],
    ["network_mode: host, networks: [default]", "network_mode: is set together with networks"],
    ["tmpfs: /t, volumes: [/t]", "services.web.tmpfs: mounts /t a second time"],
    [
      "cpus: 1, deploy: {resources: {limits: {cpus: 2}}}",
      "is 1 while deploy.resources.limits.cpus is 2",
    ],
    ["pid: 'service:db'", "services.web.pid: names db"],
  ])("warns of %s", (fields, warning) => {
    expect(importInMemory(web(fields)).losses).toContainEqual(expect.stringContaining(warning));
  });

  it("refuses services that wait for each other", () => {
    expect(() =>
      importInMemory("services: {a: {image: x, depends_on: [b]}, b: {image: x, links: [a]}}"),
    ).toThrow('services.b.depends_on is "a", expected no cycle of dependencies: a → b → a');
  });
});
