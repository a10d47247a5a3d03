/** The versions that test/adapters/oldest installs from conda-forge, oldest first. */
export const SERVERS = {
  Redis: ["6.2"],
  PostgreSQL: ["14", "18"],
  MySQL: ["8.0.19"],
  MongoDB: ["6.0", "8.0"],
} as const;
