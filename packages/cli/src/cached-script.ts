/**
 * Loads a bundled CommonJS script with V8's code cache. Node's own compile cache has only the top
 * level of a module. This cache is made after a run, so it also has the functions that were called.
 */
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { Script } from "node:vm";

export interface CachedScript<Exports> {
  readonly exports: Exports;
  /** Writes the cache unless a valid one was read. Does nothing if the folder is not writable. */
  readonly saveCache: () => void;
}

/** The script may require only Node's own modules. It has `importModule()` in place of `import()`. */
export function loadCachedScript<Exports>(
  file: string,
  cacheFile: string | undefined,
): CachedScript<Exports> {
  // V8 checks its own version and flags, but only the length of the source. npm gives all files
  // the same time of modification.
  const { ino, size, ctimeMs } = statSync(file);
  const stamp = `${process.version} ${process.arch} ${ino} ${size} ${ctimeMs}\n`.padEnd(
    STAMP_BYTES,
  );
  const cachedData = cacheFile === undefined ? undefined : readCache(cacheFile, stamp);
  const source = `(function (exports, require, __filename, importModule) {${readFileSync(file, "utf8")}\n})`;
  const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
  const exports: Exports = Object.create(null);
  script.runInThisContext()(exports, requireLazily, file, (path: string) => import(path));
  const saveCache = (): void => {
    if (cacheFile === undefined || script.cachedDataRejected === false) return;
    writeCache(cacheFile, () => Buffer.concat([Buffer.from(stamp), script.createCachedData()]));
  };
  return { exports, saveCache };
}

/**
 * The owner of the code has its cache beside the code, and other users in their homes. Root gets
 * none if it has kept the home of another user, who could otherwise make it run any code.
 */
export function cacheFolder(
  codeDir: string,
  home: string | undefined,
  uid: number | undefined,
): string | undefined {
  if (uid === undefined || statSync(codeDir).uid === uid) return join(codeDir, "compile-cache");
  if (home === undefined || !isAbsolute(home) || !existsSync(home)) return undefined;
  return statSync(home).uid === uid ? join(home, ".cache", "sagong") : undefined;
}

/** A multiple of 8, because V8 copies data that is not aligned. */
const STAMP_BYTES = 128;
const WRITABLE_BY_OTHERS = 0o022;

function readCache(file: string, stamp: string): Buffer | undefined {
  let fd: number | undefined;
  try {
    fd = openSync(file, "r");
    const { uid, mode } = fstatSync(fd);
    if (process.geteuid && (uid !== process.geteuid() || mode & WRITABLE_BY_OTHERS))
      return undefined;
    const bytes = readFileSync(fd);
    return bytes.toString("latin1", 0, STAMP_BYTES) === stamp
      ? bytes.subarray(STAMP_BYTES)
      : undefined;
  } catch {
    return undefined; // The script also runs without a cache.
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** V8 trusts the content, so the file appears only when all of it is on disk. */
function writeCache(file: string, content: () => Uint8Array): void {
  const draft = `${file}.${process.pid}`;
  let fd: number | undefined;
  try {
    mkdirSync(dirname(file), { recursive: true });
    fd = openSync(draft, "wx", 0o644);
    writeFileSync(fd, content());
    fsyncSync(fd);
    renameSync(draft, file);
  } catch {
    // A read-only or full disk only makes the next start slower.
    if (fd !== undefined) rmSync(draft, { force: true });
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Loads a module at the first use of one of its exports. A plain get needs neither TLS nor zlib. */
function requireLazily(name: string): object {
  let module: object | undefined;
  const get = (_: object, key: PropertyKey): unknown =>
    Reflect.get((module ??= process.getBuiltinModule(name) ?? {}), key);
  // For a default import, the bundler copies the own properties, and keeps the prototype.
  return Object.create(new Proxy({}, { get }));
}
