package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.verticles.kit.history.RandomWrites;
import io.borough.verticles.kit.history.ViewWorkload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;

/**
 * The data nodes keep a view of random writes. A list has the write that was awaited before it, and in the end the
 * view is its function over a scan.
 */
final class Views implements Workload {

  private static final String NAME = "view";
  private static final String MARKS = NAME + "/marks"; // no random write removes its entries
  private static final Buffer ONE_ROW = Buffer.buffer().appendInt(1);

  private RandomWrites writes;

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return Future.succeededFuture(node.view(NAME, 1, NAME + "/*", ViewWorkload::rows));
  }

  @Override
  public void start(Users users) {
    writes = new RandomWrites(NAME, users.random());
    users.eventually(() -> assertThat(users.await(Borough::views)).as("the views").isNotEmpty());
    users.repeat("viewed write", 200, (node, id) -> writes.write(node));
    users.repeat("list", 1_000, Views::listOwnWrite);
  }

  private static Future<?> listOwnWrite(Borough node, long id) {
    View view = node.view(NAME);
    Buffer key = Buffer.buffer("mark " + id);
    Duration limit = Duration.ofSeconds(5);
    return node.partition(MARKS).put(key, ONE_ROW)
        .compose(revision -> id % 2 == 0 ? view.awaitWrite(MARKS, revision, limit) : view.awaitCurrent(limit))
        .compose(current -> ViewWorkload.list(view, new ScanOptions())).map(rows -> {
          assertThat(rows.stream().filter(row -> row.sourceKey().equals(key))).as("the rows of %s", key).hasSize(1);
          return rows.size() + " rows";
        });
  }

  @Override
  public String verify(Users users) {
    users.eventually(() -> assertThat(users.await(writes::scan)).matches(RandomWrites::areLasting, "has expired"));
    users.await(node -> node.partition(MARKS).drop());
    users.await(node -> node.view(NAME).awaitCurrent(Duration.ofMinutes(2)));
    List<ViewPage.Row> rows = users.await(node -> ViewWorkload.list(node.view(NAME), new ScanOptions().setLimit(50)));
    ViewWorkload.assertRows("the view", rows, users.await(writes::scan));
    return rows.size() + " rows of a view";
  }
}
