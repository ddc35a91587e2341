/** Parses the kernel's list of mounts, /proc/self/mountinfo (proc(5)). Pure. */

export interface MountEntry {
  /** The part of the file system that is mounted. */
  readonly root: string;
  readonly folder: string;
  readonly options: readonly string[];
  readonly type: string;
  /** Options of the file system. For control groups of version 1, they include the controllers. */
  readonly superOptions: readonly string[];
}

/** Lines have the form `36 35 98:0 /root /folder options … - type source superOptions`. */
export function parseMountTable(text: string): readonly MountEntry[] {
  return text.split("\n").flatMap((line) => {
    const [before = "", after = ""] = line.split(" - ");
    const [, , , root = "", folder, options = ""] = before.split(" ").map(unescapeOctal);
    const [type = "", , superOptions = ""] = after.split(" ");
    if (folder === undefined) return [];
    return {
      root,
      folder,
      type,
      options: options.split(","),
      superOptions: superOptions.split(","),
    };
  });
}

/** The kernel writes spaces and backslashes as octal numbers, such as \040. */
function unescapeOctal(text: string): string {
  return text.replaceAll(/\\(\d{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}
