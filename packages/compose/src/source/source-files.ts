import type { SourceDocument } from "./source-tree.ts";

export interface FileAccess {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** Access to the files of an import. Paths must come from `resolve`. */
export interface SourceFiles {
  /** Resolves `path` relative to `folder`. */
  resolve(folder: string, path: string): string;
  folderOf(path: string): string;
  /** Parses a YAML or JSON file. Throws `ImportError` if that fails. */
  documents(path: string): readonly SourceDocument[];
  kindOf(path: string): "file" | "folder" | "other" | undefined;
  /** Owner and permissions of a file. Undefined if containers would not see them, as on macOS. */
  accessOf?(path: string): FileAccess | undefined;
  /** Sorted names of a folder's content. */
  namesIn(folder: string): readonly string[];
  /** Undefined if the file is larger than an object may be. */
  bytes(path: string): Uint8Array | undefined;
  /** Reads a text file in any encoding that YAML supports. Throws `ImportError`. */
  text(path: string): string;
}
