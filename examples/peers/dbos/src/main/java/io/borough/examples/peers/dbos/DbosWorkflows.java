package io.borough.examples.peers.dbos;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import io.borough.examples.peers.harness.Client;
import io.borough.examples.peers.harness.Database;
import io.borough.examples.peers.harness.Workflows;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An application with DBOS, which is a library: the workflows run in this process, and only PostgreSQL is a server.
 *
 * <p>Thread: any. A workflow blocks its caller, so each open run has a thread.
 */
final class DbosWorkflows implements Client, Workflows {
  /** With the default of 10, one of which only listens, few of 64 callers could share a sync. */
  private static final int CONNECTIONS = Integer.getInteger("peers.dbos.connections", 32);
  private static final String CLOUD = "DBOS__CLOUD";
  private static final String RESULTS = """
      SELECT (SELECT substring(output FROM '[0-9]+')::bigint FROM dbos.workflow_status
          WHERE workflow_uuid = runs.name AND status = 'SUCCESS'
            AND (SELECT count(*) FROM dbos.operation_outputs WHERE workflow_uuid = runs.name) = 3)
      FROM unnest(?) WITH ORDINALITY AS runs(name, place) ORDER BY place""";

  private final ExecutorService callers = Executors.newCachedThreadPool(); // bounded by the loops
  private final Database database;
  private final HikariDataSource pool;
  private final DBOS dbos;
  private final Orders orders;

  DbosWorkflows(Database database) throws SQLException, InterruptedException {
    if (System.getenv(CLOUD) != null) {
      throw new IllegalStateException(
          "unset " + CLOUD + ": with it DBOS opens its admin server, and may connect to its Conductor");
    }
    this.database = database;
    database.awaitDurable();
    HikariConfig connections = new HikariConfig();
    connections.setJdbcUrl(database.jdbcUrl() + "&reWriteBatchedInserts=true");
    connections.setMaximumPoolSize(CONNECTIONS);
    pool = new HikariDataSource(connections);
    // These defaults have no Conductor key and no admin server, so DBOS talks to its database alone.
    dbos = new DBOS(DBOSConfig.defaults("peers").withDataSource(pool));
    orders = dbos.registerProxy(Orders.class, new Orders.Durable(dbos));
    dbos.launch();
  }

  @Override
  public Workflows workflows() {
    return this;
  }

  @Override
  public CompletableFuture<Long> run(long number) {
    return CompletableFuture.supplyAsync(() -> order(number), callers);
  }

  @SuppressWarnings("try") // the guard only marks for how long the id holds
  private long order(long number) {
    try (var named = new WorkflowOptions(PREFIX + number).setContext()) {
      return orders.order(number);
    }
  }

  @Override
  public List<Long> results(List<String> names) throws SQLException {
    return database.each(names, RESULTS, row -> row.getObject(1) == null ? NO_RESULT : row.getLong(1));
  }

  @Override
  public void close() {
    callers.shutdown();
    dbos.shutdown();
    pool.close();
  }
}
