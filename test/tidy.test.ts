/**
 * House rules that no compiler or linter checks, as tests of the tracked files. Each failure says
 * how to fix it. Exceptions are listed beside their rule with a reason. Do not add any.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { SAGONG_VERSION } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { findFolderCycles } from "./support/folder-rings.ts";
import { LIBRARY_IMPORTS, PACKAGE_IMPORTS } from "./support/package-imports.ts";

const root = fileURLToPath(new URL("..", import.meta.url));

const tracked = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], {
  cwd: root,
  encoding: "utf8",
})
  .split("\n")
  .filter((path) => path !== "" && existsSync(join(root, path)));

const texts = new Map<string, string>();
function read(path: string): string {
  const text = texts.get(path) ?? readFileSync(join(root, path), "utf8");
  texts.set(path, text);
  return text;
}
/** Fields of a package.json that the rules read. npm defines them. */
interface Manifest {
  readonly version?: string;
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly workspaces?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

const readManifest = (path: string): Manifest => JSON.parse(read(path)) as Manifest; // npm has validated this file.
const isGenerated = (path: string): boolean => path.includes("/gen/");
const isTest = (path: string): boolean =>
  path.endsWith(".test.ts") || path.includes("/test/") || path.startsWith("test/");

const sources = tracked.filter(
  (path) => /^packages\/[^/]+\/src\/.*\.tsx?$/.test(path) && !isGenerated(path) && !isTest(path),
);

/** Removes comments and the contents of strings, so that a rule checks only code. */
function codeOf(text: string): string {
  return text
    .replaceAll(/\/\*[\s\S]*?\*\//g, "")
    .replaceAll(/(^|[^:"'`])\/\/.*$/gm, "$1")
    .replaceAll(/"(?:[^"\\\n]|\\.)*"/g, '""')
    .replaceAll(/'(?:[^'\\\n]|\\.)*'/g, "''");
}

/** Files that may use the platform's time, random numbers or process, with the reason. */
const PLATFORM_FILES: readonly { readonly path: RegExp; readonly why: string }[] = [
  { path: /^packages\/base\/src\/real\//, why: "the real clock, seed and log stream live there" },
  {
    path: /^packages\/cli\/src\/(?:main|program|connect-process)\.ts$/,
    why: "the program's entry points",
  },
  {
    path: /^packages\/robustness\/src\/simulation\/worker-main\.ts$/,
    why: "the entry point of a worker, which ends together with its parent, even during a run",
  },
  {
    path: /^packages\/(?:rpc\/src\/testing|fixtures\/src)\/[a-z-]+-suite\.ts$/,
    why: "suites run on real transports and stores, whose time is real",
  },
  {
    path: /^packages\/(?:orchestrator\/src\/(?:store|(?:(?:testing\/)?start|client\/objects\/connect)-cluster)|operator\/src\/run\/run-controllers)\.ts$/,
    why: "the library's entry points, which programs call without an environment",
  },
  { path: /^packages\/cli\/src\/envtest\/script-texts\.ts$/, why: "the text of another program" },
  {
    path: /^packages\/apps\/src\/deploy\/servers\/(?:prove-path|server-scripts)\.ts$/,
    why: "the texts of programs that run on servers",
  },
  { path: /^packages\/console\/src\/page\/clock\.ts$/, why: "the browser's clock" },
  {
    path: /^packages\/orchestrator\/src\/run\/supervisor\.ts$/,
    why: "child processes inherit the environment",
  },
];

const PLATFORM_CALLS: readonly { readonly call: RegExp; readonly instead: string }[] = [
  { call: /\bDate\.now\(/, instead: "take a Clock and use wallMs() or monotonicMs()" },
  { call: /\bnew Date\(\)/, instead: "take a Clock and use new Date(clock.wallMs())" },
  { call: /\bMath\.random\(/, instead: "take a Random" },
  // The method setTimeout of a socket is allowed.
  { call: /(?<!\.)\bset(?:Timeout|Interval)\(/, instead: "take a Clock and use schedule()" },
  { call: /\bprocess\.exit\(/, instead: "return an exit code, or set process.exitCode in main.ts" },
  { call: /\bprocess\.env\b/, instead: "take the environment as a parameter" },
];

/**
 * Ways to bypass text escaping and secret hiding. Each lists the files that may use it, with the
 * reason.
 */
const EXEMPTIONS: readonly {
  readonly use: RegExp;
  readonly files: Readonly<Record<string, string>>;
}[] = [
  {
    use: /\bEXEMPT\.|\b(?:terminal|pipe): "(?:exact|coloured)"/,
    files: {
      "base/src/real/terminal/escaped-output.ts": "defines the exemptions",
      "apps/src/dev/app-log.ts": "colours of services, and of their logs",
      "apps/src/dev/run-test.ts": "the user's own test command",
      "cli/src/images/load-and-save.ts": "an archive",
      "apps/src/project/build/run-builder.ts": "colours of a build",
      "cli/src/chaos/user-command.ts": "the user's own command",
      "cli/src/kv/run-program.ts": "the user's own command",
      "cli/src/kv/session.ts": "keys and values",
      "cli/src/objects/diff/compare-folders.ts": "colours of the user's diff program",
      "cli/src/objects/exec.ts": "a command's streams",
      "cli/src/objects/logs.ts": "logs",
      "cli/src/objects/output/print-objects.ts": "-o jsonpath",
    },
  },
  {
    use: /\brevealsSecrets\b/,
    files: {
      "cli/src/objects/output/print-objects.ts": "defines the option",
      "cli/src/objects/apply.ts": "a manifest to apply",
      "cli/src/objects/create.ts": "a manifest to apply",
      "cli/src/objects/metadata/change-metadata.ts": "a manifest to apply",
      "cli/src/objects/get.ts": "the user asks for the secret",
      "cli/src/objects/watch-target.ts": "the user asks for the secret",
      "console/src/page/object/object-page.tsx": "the button Show values",
      "console/src/protocol/stream.ts": "the button's request",
      "console/src/server/stream/open-object.ts": "the button's request",
      "console/src/page/store/key-page.tsx": "the button Show values of a key",
      "console/src/protocol/calls.ts": "the button's request",
      "console/src/server/store/read-value.ts": "the button's request",
    },
  },
  // The console shows foreign text only as text.
  { use: /innerHTML|insertAdjacentHTML/i, files: {} },
];

/** The store, the control plane and the clients, which also run on Windows. */
const PORTABLE_CODE =
  /^packages\/(?:base|rpc|raft|kv|api|client|apiserver|scheduler|controllers|insight|mcp|operator)\/(?!.*\/testing\/)/;

/** Portable files that start a program or read /proc, with the reason why none of them needs it. */
const OPTIONAL_SYSTEM_USES: Readonly<Record<string, string>> = {
  "base/src/real/id-maps.ts": "a system without /proc has no maps",
  "base/src/real/log-stalls.ts": "adds a detail to a warning",
  "base/src/real/mount-table.ts": "Sagong mounts nothing without /proc",
  "base/src/real/process-metrics.ts": "these metrics are left out",
  "base/src/real/raise-priority.ts": "only for the proxy of a node",
  "base/src/real/terminal/foreground.ts": "the process then counts as in the foreground",
  "client/src/rest/exec-plugin.ts": "the program that the user's kubeconfig names",
  "client/src/session/run-for-output.ts": "helm, git and ssh, for commands that ask for them",
};

/** Server files that parse only JSON that Sagong has written or checked. */
const OWN_JSON = [
  "api/src/codec/json-parser.ts",
  "api/src/codec/json.ts",
  "api/src/codec/parse-json.ts",
  "api/src/load-schema.ts",
  "api/src/managed-fields/path-element.ts",
  "apiserver/src/history/record-state.ts",
  "apiserver/src/history/stored-authors.ts",
  "apiserver/src/server/extension-authentication.ts",
  "apiserver/src/server/handle-document.ts",
  "apiserver/src/server/media/json-media.ts",
  "apiserver/src/server/transaction/inner-exchange.ts",
  "apiserver/src/storage/cached-object.ts",
  "apiserver/src/storage/kubernetes-format.ts",
  "apiserver/src/storage/stored-managed-fields.ts",
];

const COMMAND_CODE =
  /^packages\/(?:apps|cli|doctor|insight|client\/src\/session|base\/src\/real\/terminal|orchestrator\/src\/(?:archive|in-container|service))\//;
const WITH_COMMENTS = /\.(?:c|css|js|mjs|proto|tsx?)$/;
/** Matches comment openings that readers understand only after reading the code below. */
const UNCLEAR_START =
  /(?:\/\*\*?\s+(?:\* )?|(?<!^ *\/\/.*\n *)\/\/ )((?:who(?:m|se|ever)?|what(?:ever)?|those|others|it|so|as|of|none)\b.*)/gim;
/**
 * Like `UNCLEAR_START`, for doc comments only. Other comments may begin with a condition ("When the
 * disk is full, …").
 */
const UNCLEAR_DOC_START = /\/\*\*\s+(?:\* )?((?:where|how|when|why)\b.*)/gi;

/** Words of the app platform. `deploy` alone is also kubectl's short name of Deployments. */
const APP_PLATFORM = [
  /\bCompose\b|docker-compose|compose\.ya?ml/,
  /\bsagong (?:deploy|dev)\b|`(?:deploy|dev)`/,
  /\b(?:volume|claim)(?:'?s)?[ -]?backup|\bbackups? of (?:an? |the )?(?:volume|claim)|\brestic\b/i,
  /\bsagong backup (?:list|now|rehearse|restore-volumes|start-empty)\b/,
  /\bAcme|\bACME_|acme-c|\b[sS]ent[ -]?[iI]mage/,
];

describe("tidy", () => {
  it("the store and the orchestrator do not name the app platform", () => {
    const packages = Object.keys(PACKAGE_IMPORTS);
    const core = packages.slice(0, packages.indexOf("addons"));
    const faults = sources
      .filter((path) => core.includes(path.split("/")[1] ?? "") && !(path in LIBRARY_IMPORTS))
      .flatMap((path) => {
        // A phrase may continue on the next line of a comment.
        const text = read(path).replaceAll(/\n *(?:\*|\/\/)? */g, " ");
        return APP_PLATFORM.flatMap((words) => words.exec(text) ?? []).map(
          (word) => `${path}: ${word}`,
        );
      });
    expect(faults, "move it to packages/addons or a tool, or say it in general terms").toEqual([]);
  });

  it("only platform files use the clock, random numbers or the process directly", () => {
    const faults: string[] = [];
    for (const path of sources) {
      if (PLATFORM_FILES.some((allowed) => allowed.path.test(path))) continue;
      const code = codeOf(read(path));
      for (const { call, instead } of PLATFORM_CALLS) {
        if (call.test(code)) faults.push(`${path}: ${call.source}: ${instead}`);
      }
    }
    expect(faults).toEqual([]);
  });

  it("only base/src/real/platform asks for the operating system", () => {
    const asks =
      /\bprocess\.platform\b|import \{[^}]*\b(?:platform|type(?! \w))\b[^}]*\} from "node:os"/;
    expect(
      sources.filter((path) => asks.test(read(path))),
      "import IS_LINUX, IS_MACOS or IS_WINDOWS from @sagong/base/real",
    ).toEqual(["packages/base/src/real/platform/platform.ts"]);
  });

  it("the store, the control plane and the clients need no shell, no /proc and no other program", () => {
    const portable = sources.filter(
      (path) => PORTABLE_CODE.test(path) && !path.includes("/real/platform/"),
    );
    const uses = /^import (?!type).*"node:child_process"|["`]\/proc\//m;
    expect(portable.filter((path) => uses.test(read(path)))).toEqual(
      Object.keys(OPTIONAL_SYSTEM_USES).map((path) => `packages/${path}`),
    );
    const renames = /import \{[^}]*\brename(?:Sync)?\b[^}]*\} from "node:fs/;
    expect(
      portable.filter((path) => renames.test(read(path))),
      "use renamePath(), which waits for other readers on Windows",
    ).toEqual([]);
  });

  it("only listed files print unescaped text or the values of secrets", () => {
    for (const { use, files } of EXEMPTIONS) {
      const users = sources.filter((path) => use.test(read(path)));
      const listed = Object.keys(files).map((path) => `packages/${path}`);
      expect(users.toSorted()).toEqual(listed.toSorted());
    }
  });

  it("servers pass JSON from outside through limitJsonDepth()", () => {
    const servers = /^packages\/(?:api|apiserver|rpc)\/(?!.*\/testing\/)/;
    const parses = /\b(?:JSON\.parse|readJson)\((?!\s*limitJsonDepth\()/;
    const unguarded = sources.filter((path) => servers.test(path) && parses.test(read(path)));
    expect(unguarded.toSorted()).toEqual(OWN_JSON.map((path) => `packages/${path}`).toSorted());
  });

  it("one file reads the mount table, and code near mounts removes folders with removeTree()", () => {
    const readers = sources.filter((path) =>
      /mountinfo["`]|\/proc\/(?:self\/)?mounts/.test(read(path)),
    );
    expect(readers).toEqual(["packages/base/src/real/mount-table.ts"]);
    const nearMounts = /^packages\/(?:node|addons|orchestrator|doctor|apps\/src\/dev)\//;
    const recursive = /\brm(?:Sync)?\([^;]*recursive|\brm -r|"rm", \[?"-r/;
    expect(sources.filter((path) => nearMounts.test(path) && recursive.test(read(path)))).toEqual([
      "packages/node/src/agent/runtime/oci/volumes/fill-volume.ts", // Calls checkNoMounts().
      "packages/node/src/images/unpack/unpack-layer.ts", // Removes files that it has just unpacked.
      "packages/orchestrator/src/in-container/node-image.ts", // A line of a Dockerfile.
      "packages/orchestrator/src/layout/remove-folder.ts", // Calls checkNoMounts().
    ]);
  });

  it("commands print only through Io", () => {
    const direct = /\bprocess\.std(?:out|err)\b|\bconsole\.(?:log|info|warn|error)\(|"inherit"/;
    const users = sources.filter((path) => COMMAND_CODE.test(path) && direct.test(read(path)));
    // The user's editor needs the terminal. The scripts for envtest are programs of their own.
    expect(users).toEqual([
      "packages/cli/src/connect-process.ts",
      "packages/cli/src/envtest/script-texts.ts",
      "packages/cli/src/main.ts",
      "packages/cli/src/objects/edit/run-editor.ts",
    ]);
  });

  it("index.ts contains only named re-exports", () => {
    const faults = sources
      .filter((path) => path.endsWith("/index.ts"))
      .filter((path) => {
        const code = codeOf(read(path)).replaceAll(/export (?:type )?\{[^}]*\} from "";/g, "");
        return code.trim() !== "";
      });
    expect(faults).toEqual([]);
  });

  it("every exported value is used in another file", () => {
    /** The number of files that contain a word. */
    const counts = new Map<string, number>();
    for (const path of tracked.filter((one) => /\.(?:js|mjs|tsx?)$/.test(one)))
      for (const word of new Set(read(path).match(/[\w$]+/g))) {
        counts.set(word, (counts.get(word) ?? 0) + 1);
      }
    const value = /^export (?:abstract |async )*(?:class|const|function\*?|let) ([\w$]+)/gm;
    const faults = sources.flatMap((path) =>
      [...read(path).matchAll(value)]
        .filter(([, name = ""]) => counts.get(name) === 1)
        .map(
          ([, name]) =>
            `${path}: ${name}: remove the word export, or the value if its file does not use it either`,
        ),
    );
    expect(faults).toEqual([]);
  });

  it("every export of the package sagong has a doc comment", () => {
    const faults: string[] = [];
    const entries = [
      "orchestrator",
      "orchestrator/client",
      "kv/public-client",
      "orchestrator/testing",
      "operator",
    ];
    for (const entry of entries) {
      const path = `packages/${entry.replace(/^\w+/, "$&/src")}/index.ts`;
      for (const [, names = "", from = ""] of read(path).matchAll(
        /\{([^}]*)\} from "(\..+)\.ts"/g,
      )) {
        const source = join(dirname(path), `${from}.ts`);
        for (const [name] of names.replaceAll(/\btype /g, "").matchAll(/\w+/g)) {
          const explained = new RegExp(`\\*/\\nexport [a-z ]+ ${name}\\b`);
          if (!explained.test(read(source))) faults.push(`${source}: ${name} has no doc comment`);
        }
      }
    }
    expect(faults).toEqual([]);
  });

  it("packages import each other only through their exports, and without cycles", () => {
    const faults: string[] = [];
    for (const path of sources) {
      const own = path.split("/")[1] ?? "";
      for (const [, specifier = ""] of read(path).matchAll(
        /(?:from |import\(|^import )"([^"]+)"/gm,
      )) {
        if (specifier.startsWith(".")) {
          const target = relative(root, join(root, dirname(path), specifier));
          if (!target.startsWith(`packages/${own}/src/`)) faults.push(`${path} → ${specifier}`);
        }
        const other = /^@sagong\/([^/]+)/.exec(specifier)?.[1];
        // base/src/real is a separate project, so that the rest of base cannot use the platform.
        if (path.startsWith("packages/base/src/real/")) continue;
        if (LIBRARY_IMPORTS[path]?.includes(other ?? "")) continue;
        if (other !== undefined && !PACKAGE_IMPORTS[own]?.includes(other)) {
          faults.push(`${path} → ${specifier}: ${own} may not import ${other}`);
        }
      }
      if (own === "apiserver" && /from "@sagong\/kv(?!\/client")/.test(read(path))) {
        faults.push(`${path}: the API server uses the store through @sagong/kv/client only`);
      }
    }
    expect(faults).toEqual([]);
  });

  it("packages list their exports, and declare the packages that they import", () => {
    const faults = Object.keys(PACKAGE_IMPORTS).flatMap((name) => {
      const path = `packages/${name}/package.json`;
      const { exports = {}, dependencies, devDependencies } = readManifest(path);
      const undeclared = tracked
        .filter((file) => file.startsWith(`packages/${name}/`) && /\.tsx?$/.test(file))
        .flatMap((file) => {
          const declared = { ...dependencies, ...(isTest(file) ? devDependencies : {}) };
          const imported = read(file).match(/(?<=^(?:import|export|\}).* from ")@sagong\/\w+/gm);
          return (imported ?? []).filter((one) => one !== `@sagong/${name}` && !(one in declared));
        });
      const patterns = Object.keys(exports).filter((key) => key.includes("*") && key !== "./gen/*");
      return [
        ...[...new Set(undeclared)].map((one) => `${path}: declare ${one}`),
        ...patterns.map((key) => `${path}: replace ${key} by a list of entries`),
      ];
    });
    expect(faults).toEqual([]);
  });

  it("sibling folders have no import cycles", () => {
    const ring: Record<string, string> = {
      "src/a/deep/one.ts": 'import { b } from "../../b/two.ts";',
      "src/b/two.ts": 'const { a } = await import("../a/deep/one.ts");',
    };
    expect(findFolderCycles(Object.keys(ring), (path) => ring[path] ?? "")).toHaveLength(2);
    const product = sources.filter((path) => !path.includes("/testing/"));
    expect(findFolderCycles(product, read)).toEqual([]);
  });

  it("a file of more than 60 lines opens with a comment that says what it is", () => {
    const faults = sources.filter((path) => {
      const text = read(path);
      return text.split("\n").length > 60 && !/^(?:#!.*\n)?(?:\/\*\*|\/\/)/.test(text);
    });
    expect(faults).toEqual([]);
  });

  it("comments begin with the noun or verb that they are about", () => {
    const faults = tracked
      .filter((path) => WITH_COMMENTS.test(path) && !isGenerated(path))
      .flatMap((path) => {
        const text = read(path);
        const found = [UNCLEAR_START, UNCLEAR_DOC_START].flatMap((rule) => [
          ...text.matchAll(rule),
        ]);
        return found.map(({ 0: { length }, 1: comment, index }) => {
          const line = text.slice(0, index + length).split("\n").length;
          return `${path}:${line}: "${comment}": write "The timeout …" or "Returns …" instead`;
        });
      });
    expect(faults).toEqual([]);
  });

  it("no file is longer than 600 lines", () => {
    const faults = sources.filter((path) => read(path).split("\n").length > 600);
    expect(faults).toEqual([]);
  });

  it("no file contains markers of unfinished work", () => {
    const mark = new RegExp(
      ["TO" + "DO", "FIX" + "ME", "X" + "XX"].map((m) => `\\b${m}\\b`).join("|"),
    );
    const faults = tracked.filter(
      (path) => /\.(?:tsx?|mjs|md|proto)$/.test(path) && mark.test(read(path)),
    );
    expect(faults).toEqual([]);
  });

  it("the repository's root has only the listed entries, and no tool files", () => {
    const isNamed =
      /^(?:\.[a-z.-]+|[A-Z]+(?:\.md)?|package(?:-lock)?\.json|tsconfig(?:\.[a-z]+)?\.json|vitest\.config\.ts)$/;
    const faults = tracked.filter((path) => !path.includes("/") && !isNamed.test(path));
    expect(faults).toEqual([]);
  });

  it("programs, the changelog and the docs' commands have the version of package.json", () => {
    expect(SAGONG_VERSION).toBe(readManifest("package.json").version);
    expect(read("CHANGELOG.md")).toContain(`\n## ${SAGONG_VERSION}\n`);
    const named = tracked
      .filter((path) => path.endsWith(".md"))
      .flatMap((path) => read(path).match(/(?<=sagong-)[\d.]+(?=\.tgz)/g) ?? []);
    expect(new Set(named)).toEqual(new Set([SAGONG_VERSION]));
  });

  it("every dependency is listed in docs/dependencies.md", () => {
    const known = read("docs/dependencies.md");
    const names = tracked
      .filter((path) => /^(?:packages\/[^/]+\/)?package\.json$/.test(path))
      .flatMap((path) => {
        const { dependencies = {}, devDependencies = {} } = readManifest(path);
        return [...Object.keys(dependencies), ...Object.keys(devDependencies)];
      })
      .filter((name) => !name.startsWith("@sagong/"));
    expect(names.filter((name) => !known.includes(`\`${name}\``))).toEqual([]);
  });

  it("the sagong package depends on the same library versions that its workspaces were built with", () => {
    const { dependencies, peerDependencies, workspaces = [] } = readManifest("package.json");
    const parts = workspaces.map((folder) => readManifest(`${folder}/package.json`));
    const used = new Map(parts.flatMap((part) => Object.entries(part.dependencies ?? {})));
    const faults = Object.entries({ ...dependencies, ...peerDependencies })
      .filter(([name, range]) => used.has(name) && used.get(name) !== range.replace(/^\^/, ""))
      .map(([name, range]) => `${name} ${range}: its parts use ${used.get(name)}`);
    expect(faults).toEqual([]);
  });

  it("the sagong package installs only libraries that its code imports", () => {
    const { dependencies = {} } = readManifest("package.json");
    const unused = Object.keys(dependencies).filter(
      (name) => !sources.some((path) => read(path).includes(`"${name}"`)),
    );
    // Scans depend on the internals of this base of classic-level (docs/design/storage.md).
    expect(unused).toEqual(["abstract-level"]);
  });

  it("ARCHITECTURE.md lists the packages in order, each with a place to start that exists", () => {
    const rows = [...read("ARCHITECTURE.md").matchAll(/^\| `(\w+)` .*\| `(\S+)` +\|$/gm)];
    expect(rows.map(([, name]) => name)).toEqual(Object.keys(PACKAGE_IMPORTS));
    const paths = rows.map(([, name, start]) => `packages/${name}/src/${start}`);
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });
});
