/** Values of `blockBytesMin` that put most blocks into files, or into LevelDB as on a real member. */
export const MOSTLY_IN_FILES = 128;
export const MOSTLY_IN_LEVELDB: number = 8 * 1024;
