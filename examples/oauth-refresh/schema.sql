CREATE TABLE IF NOT EXISTS grants (
  account TEXT PRIMARY KEY,
  refresh_token TEXT NOT NULL
);
