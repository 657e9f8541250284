-- Days after which messages are removed. A room without a value follows its community.
ALTER TABLE community ADD COLUMN retention_days bigint;
ALTER TABLE room ADD COLUMN retention_days bigint;
