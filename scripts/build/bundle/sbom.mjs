// @ts-check
/**
 * Makes software bills of materials in the format CycloneDX 1.5. They have no date and no serial
 * number, so that two builds are equal. `npm sbom` does not know which libraries a bundle contains.
 */

/** @typedef {{ name: string, version: string, license: string, integrity?: string }} Release */
/** @typedef {Release & { dependencies?: object, optionalDependencies?: object }} Locked */
/** @typedef {ReturnType<typeof packageSbom>} Sbom */

/** The addon of classic-level contains these libraries. Their versions and licences are in its folder `deps`. */
const IN_CLASSIC_LEVEL = [
  { name: "leveldb", version: "1.20", license: "BSD-3-Clause" },
  { name: "snappy", version: "1.1.4", license: "BSD-3-Clause" },
];

/**
 * @param {Record<string, Locked>} locked The `packages` of package-lock.json.
 * @param {readonly Release[]} bundled
 * @param {string} commit
 */
export function packageSbom(locked, bundled, commit) {
  const own = findLocked(locked, "");
  const names = new Set(dependenciesOf(own));
  const installed = [];
  // The loop also visits the names that it adds.
  for (const name of names) {
    const library = findLocked(locked, `node_modules/${name}`);
    installed.push({ ...library, name });
    for (const other of dependenciesOf(library)) names.add(other);
  }
  const properties = [{ name: "sagong:commit", value: commit }];
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: {
      component: { ...toComponent(own, ".", "generic"), type: "application", properties },
    },
    components: [
      ...bundled.map((library) => toComponent(library, "dist")),
      ...installed.map((library) => toComponent(library, `node_modules/${library.name}`)),
      ...IN_CLASSIC_LEVEL.map((one) =>
        toComponent(one, "node_modules/classic-level/deps", "generic"),
      ),
    ],
  };
}

/**
 * Adds Node, and omits the libraries for other platforms.
 * @param {Sbom} sbom @param {readonly string[]} files The archive's paths. @param {string} version Node's.
 * @returns {Sbom}
 */
export function archiveSbom(sbom, files, version) {
  const present = sbom.components.filter(({ evidence }) =>
    evidence.occurrences.some(({ location }) =>
      files.some((path) => path.startsWith(`${location}/`)),
    ),
  );
  const node = toComponent({ name: "node", version, license: "MIT" }, "node", "generic");
  return { ...sbom, components: [{ ...node, type: "platform" }, ...present] };
}

/** @param {Sbom} sbom */
export function formatSbom(sbom) {
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}

/** @param {Release} release @param {string} location */
function toComponent({ name, version, license, integrity = "" }, location, ecosystem = "npm") {
  const sums = integrity.match(/(?<=sha512-)\S+/g) ?? [];
  return {
    type: "library",
    name,
    version,
    purl: `pkg:${ecosystem}/${name.replace("@", "%40")}@${version}`,
    licenses: [{ expression: license }],
    hashes: sums.map((sum) => ({
      alg: "SHA-512",
      content: Buffer.from(sum, "base64").toString("hex"),
    })),
    evidence: { occurrences: [{ location }] },
  };
}

/** @param {Record<string, Locked>} locked @param {string} path */
function findLocked(locked, path) {
  const found = locked[path];
  if (!found) throw new Error(`package-lock.json lacks "${path}": run npm install`);
  return found;
}

/** @param {Locked} library */
function dependenciesOf({ dependencies, optionalDependencies }) {
  return Object.keys({ ...dependencies, ...optionalDependencies });
}
