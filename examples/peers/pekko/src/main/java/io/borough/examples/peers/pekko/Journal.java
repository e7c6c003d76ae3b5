package io.borough.examples.peers.pekko;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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
  private static final String LAST_EVENTS = """
      SELECT (SELECT event_payload FROM event_journal WHERE persistence_id = name ORDER BY sequence_number DESC LIMIT 1)
      FROM unnest(?) WITH ORDINALITY AS accounts(name, place) ORDER BY place""";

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
    return each(counters, EVENTS, row -> row.getLong(1));
  }

  /** Returns the last event of each account, which is its balance; 0 if it has none. */
  List<Long> lastEvents(List<String> accounts) throws SQLException {
    return each(accounts, LAST_EVENTS, row -> {
      byte[] event = row.getBytes(1); // as Pekko's serializer of longs writes it
      return event == null ? 0 : ByteBuffer.wrap(event).order(ByteOrder.LITTLE_ENDIAN).getLong();
    });
  }

  private interface Column {
    long of(ResultSet row) throws SQLException;
  }

  private List<Long> each(List<String> names, String sql, Column column) throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        PreparedStatement query = connection.prepareStatement(sql)) {
      query.setArray(1, connection.createArrayOf("varchar", names.toArray()));
      List<Long> values = new ArrayList<>();
      ResultSet rows = query.executeQuery();
      while (rows.next()) {
        values.add(column.of(rows));
      }
      return values;
    }
  }
}
