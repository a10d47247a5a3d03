// VitePress fills in the template next to this file once for each page.
import { examplePages } from "../.vitepress/examples.ts";

const paths = (): object[] => [...examplePages()].map(([page, content]) => ({ params: { page }, content }));

export default { paths } as { paths: typeof paths };
