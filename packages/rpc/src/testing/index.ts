export { type TestCertificate, testCertificate } from "./test-certificates.ts";
export { testAuthority } from "./test-authority.ts";
