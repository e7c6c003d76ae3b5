package io.borough.examples.peers.pekko;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the database itself, to check what Pekko has stored and how durably.
 *
 * @param standbys how many standbys the database should have, one of which confirms each commit
 */
record Journal(String jdbcUrl, int standbys) {
  private static final String DURABLE = """
      SELECT current_setting('fsync') = 'on' AND current_setting('synchronous_commit') = 'on'
        AND (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum') = ?""";
  private static final String EVENTS = """
      SELECT (SELECT coalesce(max(sequence_number), 0) FROM event_journal WHERE persistence_id = name)
      FROM unnest(?) WITH ORDINALITY AS counters(name, place) ORDER BY place""";

  /** Returns whether commits are synced, and all standbys take part. */
  boolean isDurable() throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        PreparedStatement query = connection.prepareStatement(DURABLE)) {
      query.setInt(1, standbys);
      ResultSet row = query.executeQuery();
      return row.next() && row.getBoolean(1);
    }
  }

  /** Returns the number of events of each counter. */
  List<Long> events(List<String> counters) throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        PreparedStatement query = connection.prepareStatement(EVENTS)) {
      query.setArray(1, connection.createArrayOf("varchar", counters.toArray()));
      List<Long> events = new ArrayList<>();
      ResultSet rows = query.executeQuery();
      while (rows.next()) {
        events.add(rows.getLong(1));
      }
      return events;
    }
  }
}
