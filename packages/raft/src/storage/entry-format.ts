/**
 * Version of the entry format, in logs and between members. An entry is a batch of proposals
 * (core/proposal-batch.ts). Other versions are refused when the log's identity is checked and when
 * a stream starts. In the unversioned format (0), an entry was a single proposal. Version 1 was
 * never used.
 */
export const ENTRY_FORMAT = 2;
