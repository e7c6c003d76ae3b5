package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.DayOfWeek;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A row or a reply that its reader's class does not fit is named, and does not lock anybody out. */
@NodeTest
public class UnreadableRowsTest {
  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static Archive archive;

  record Sales(long cents) {}

  interface Archive {
    Future<Integer> days();

    Future<DayOfWeek> day(DayOfWeek key);

    Future<Void> remove(String key);
  }

  interface OtherArchive {
    Future<Sales> days();
  }

  static final class ArchiveActor extends ServiceActor implements Archive {
    private final Table<DayOfWeek, DayOfWeek> days = declareTable("days", DayOfWeek.class, DayOfWeek.class);

    @Override
    public Future<Integer> days() {
      return days.page(10).map(page -> page.rows().size());
    }

    @Override
    public Future<DayOfWeek> day(DayOfWeek key) {
      return days.get(key);
    }

    @Override
    public Future<Void> remove(String key) {
      days.asBytes().delete(Buffer.buffer(key));
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void deploy() {
    archive = node.deploy(Archive.class, Archive.class, ArchiveActor::new);
  }

  @Test
  void aRowWithARemovedConstantIsNamedAndCanBeDeleted() {
    var raw = node.borough().partition("Archive").as(Codec.string(), Codec.string());
    await(raw.put(":days/MONDAY", "\"PAYDAY\""));
    await(raw.put(":days/RESTDAY", "\"SUNDAY\""));
    assertThat(failure(archive.days())).hasMessageContainingAll("days", "the key MONDAY");
    assertThat(failure(archive.day(DayOfWeek.MONDAY))).hasMessageContaining("the key MONDAY");
    assertThat(failure(raw.partition().as(Codec.string(), Codec.of(DayOfWeek.class)).get(":days/MONDAY")))
        .hasMessageContaining("the key :days/MONDAY");
    await(archive.remove("MONDAY"));
    assertThat(failure(archive.days())).hasMessageContaining("the key RESTDAY");
    await(archive.remove("RESTDAY"));
    assertThat(await(archive.days())).isZero();
  }

  @Test
  void aReplyThatTheCallerCannotReadHasItsOwnCode() {
    BoroughException failure = failure(node.borough().service(OtherArchive.class, "Archive").days());
    assertThat(failure.code()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
    assertThat(failure.httpStatus()).isEqualTo(500);
    assertThat(failure).hasMessageContainingAll("the result of days", "Sales");
  }
}
