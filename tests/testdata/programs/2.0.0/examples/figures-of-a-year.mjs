// Prints a department's roles of one year as CSV, with a client that is generated from /openapi.json.
// First run `npm install openapi-client-axios`. TAVOLO and TOKEN are as in docs/api.md.
import { OpenAPIClientAxios } from "openapi-client-axios";

const [workspace, year] = process.argv.slice(2);
const { TAVOLO, TOKEN } = process.env;

const tavolo = await new OpenAPIClientAxios({
  definition: `${TAVOLO}/openapi.json`,
  withServer: { url: TAVOLO },
  axiosConfigDefaults: { headers: { Authorization: `Bearer ${TOKEN}` } },
}).init();

const { data } = await tavolo.ExportDepartment({
  workspace,
  file: "roles.csv",
  from: `${year}-01-01`,
  to: `${year}-12-31`,
});
process.stdout.write(data);
