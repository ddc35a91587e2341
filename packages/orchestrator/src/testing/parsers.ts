/** The parsers that `npm run fuzz` tests, with their writers. */
export { parseDotenv } from "../import/compose/dotenv.js";
