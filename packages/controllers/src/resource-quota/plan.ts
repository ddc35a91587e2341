/** A quota's wanted status. The API server calculates the same for the quotas of a transaction. Pure. */
export { type CountedObjects, quotaStatus as planQuota } from "@sagong/api/quota";
