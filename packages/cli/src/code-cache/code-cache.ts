/**
 * V8's compiled code of a program's scripts, in a file. It includes the functions that the program has called so far, so
 * that the next start neither parses nor compiles them.
 *
 * The file consists of a checksum, and V8's data by script. V8 does not check this data for damage, which could end the
 * process. Therefore an incomplete or damaged file is not used, and the next process replaces it. Only those who can
 * replace the program can write the file, because it is in the same folder.
 */
import { createHash } from "node:crypto";
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { cachedDataVersionTag, deserialize, serialize } from "node:v8";
import { Script } from "node:vm";

const CHECKSUM_BYTES = 32;
/** Other users may read the file, but not write it, regardless of the process's umask. */
const MODE = 0o644;

/**
 * Offset at which V8's data holds the checksum of V8's flags. If a later V8 keeps something else
 * there, that V8 refuses the data.
 */
const FLAGS_START = 12;
const FLAGS_END = 16;

export class CodeCache {
  readonly #file: string;
  readonly #runtime: string;
  /**
   * Cached data by the script's path and content. Modification times are unreliable: npm and
   * container images set them to a fixed date.
   */
  readonly #found: Map<string, Buffer>;
  readonly #scripts = new Map<string, Script>();
  #isComplete = true;
  #isClosed = false;

  /**
   * `build` identifies the build of Node.js. V8's data refers to objects by their position in the
   * program, and these positions differ between releases of Node.js 20. V8 does not notice, because
   * it compares only its own version, which is the same in all these releases. Compiled code then
   * called the wrong functions.
   */
  constructor(file: string, build: string) {
    this.#file = file;
    // This value includes V8's flags. Read it at the start, because Sagong changes flags of the
    // garbage collector later.
    this.#runtime = `${cachedDataVersionTag()} ${build}`;
    this.#found = this.#read();
  }

  /** Whether the file has all scripts that were compiled so far. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** `path`: file of the script's module. */
  compile(path: string, text: string): Script {
    const key = `${path} ${createHash("sha256").update(text, "latin1").digest("hex")}`;
    const cachedData = this.#found.get(key);
    // The flags that Sagong changes do not affect this data, but V8 would still refuse the data.
    if (cachedData) v8FlagsHash().copy(cachedData, FLAGS_START);
    const script = new Script(text, { filename: path, cachedData });
    if (!cachedData || script.cachedDataRejected) this.#isComplete = false;
    if (!this.#isClosed) this.#scripts.set(key, script);
    return script;
  }

  /**
   * Updates the file if a script was missing, and frees the memory. Later scripts are compiled without the cache. Takes
   * about 30 ms for the API server's code.
   */
  close(): void {
    try {
      if (!this.#isComplete && !this.#isClosed) this.#save();
    } catch {
      // The cache only saves time. The package may belong to another user, or the disk may be full.
    }
    this.#isClosed = true;
    this.#found.clear();
    this.#scripts.clear();
  }

  /**
   * Creates a new file, because the old file may belong to another user, or another process may be
   * writing to it.
   */
  #save(): void {
    rmSync(this.#file, { force: true });
    const file = openSync(this.#file, "wx", MODE);
    try {
      const data = [...this.#scripts].map(([key, script]) => [key, script.createCachedData()]);
      const content = serialize([...this.#otherEntries(), ...data]);
      writeFileSync(file, this.#checksumOf(content));
      writeFileSync(file, content);
    } catch (error) {
      rmSync(this.#file, { force: true }); // Otherwise a part of it would fill the disk.
      throw error;
    } finally {
      closeSync(file);
    }
  }

  /**
   * Entries of scripts that this process has not loaded. A command loads other scripts with other
   * arguments, so `sagong dev down` must not remove the code of `sagong dev`.
   */
  #otherEntries(): readonly (readonly [string, Buffer])[] {
    const loaded = new Set([...this.#scripts.keys()].map(pathOf));
    return [...this.#found].filter(([key]) => !loaded.has(pathOf(key)) && existsSync(pathOf(key)));
  }

  #read(): Map<string, Buffer> {
    try {
      const file = readFileSync(this.#file);
      const content = file.subarray(CHECKSUM_BYTES);
      const isIntact = this.#checksumOf(content).equals(file.subarray(0, CHECKSUM_BYTES));
      return new Map(isIntact ? deserialize(content) : []);
    } catch {
      return new Map(); // No file yet: everything is compiled.
    }
  }

  #checksumOf(content: Buffer): Buffer {
    return createHash("sha256").update(this.#runtime).update(content).digest();
  }
}

function pathOf(key: string): string {
  return key.slice(0, key.lastIndexOf(" "));
}

function v8FlagsHash(): Buffer {
  return new Script("").createCachedData().subarray(FLAGS_START, FLAGS_END);
}
