package io.borough.examples.peers.harness;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A peer's PostgreSQL, which its driver reads to check what the peer has stored and how durably.
 *
 * @param standbys how many standbys the database should have, one of which confirms each commit
 */
public record Database(String jdbcUrl, int standbys) {
  private static final long POLL_MS = 200;
  private static final String DURABLE = """
      SELECT current_setting('fsync') = 'on' AND current_setting('synchronous_commit') = 'on'
        AND (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum') = ?""";

  /** Reads the value of a row. */
  public interface Column<T> {
    /** Returns it. */
    T of(ResultSet row) throws SQLException;
  }

  /** Waits until commits are synced, and all standbys take part. The runner limits the wait. */
  public void awaitDurable() throws SQLException, InterruptedException {
    while (!isDurable()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  private boolean isDurable() throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        PreparedStatement query = connection.prepareStatement(DURABLE)) {
      query.setInt(1, standbys);
      ResultSet row = query.executeQuery();
      return row.next() && row.getBoolean(1);
    }
  }

  /**
   * Runs a query whose parameter is an array of names, and returns a value for each of its rows.
   *
   * @throws IllegalStateException when the database is less durable than it should be
   */
  public <T> List<T> each(List<String> names, String sql, Column<T> column) throws SQLException {
    if (!isDurable()) {
      throw new IllegalStateException("the database has lost a standby");
    }
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        PreparedStatement query = connection.prepareStatement(sql)) {
      query.setArray(1, connection.createArrayOf("varchar", names.toArray()));
      List<T> values = new ArrayList<>();
      ResultSet rows = query.executeQuery();
      while (rows.next()) {
        values.add(column.of(rows));
      }
      return values;
    }
  }
}
