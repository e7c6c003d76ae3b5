package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.options.ActorOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs the index of docs/guide/state.md. */
@NodeTest
@BoroughTest(nodes = 1, strict = true, callSeconds = 60)
class IndexRecipeTest {
  /** A row whose email is unique in its club. */
  public record Member(String email) {}

  /** The members of one club. */
  public interface Club {
    void save(long id, Member member);

    void remove(long id);

    /** Writes rows as the version without an index did. */
    void saveUnindexed(List<Member> all);

    @Shared
    Map<String, Long> idsByEmail();
  }

  static final class ClubActor extends ServiceActor implements Club {
    // snippet: unique-index
    private final Table<Long, Member> members = declareTable("members", Long.class, Member.class);
    private final Table<String, Long> byEmail = declareTable("byEmail", String.class, Long.class);

    /** Inserts, changes or, given null, removes a member. */
    private void store(long id, Member member) {
      Member old = members.get(id).await();
      if (old != null) {
        byEmail.delete(old.email());
      }
      if (member == null) {
        members.delete(id);
      } else {
        members.put(id, member);
        index(id, member);
      }
    }

    private void index(long id, Member member) {
      Long owner = byEmail.get(member.email()).await();
      if (owner != null) {
        throw new HandlerException(409, "EMAIL_TAKEN", "member " + owner + " has this email");
      }
      byEmail.put(member.email(), id);
    }
    // end

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.forEachRow(members, this::index);
    }

    @Override
    public void save(long id, Member member) {
      store(id, member);
    }

    @Override
    public void remove(long id) {
      store(id, null);
    }

    @Override
    public void saveUnindexed(List<Member> all) {
      for (int id = 0; id < all.size(); id++) {
        members.put((long) id, all.get(id));
      }
    }

    @Override
    public Map<String, Long> idsByEmail() {
      return byEmail.page(10_000).await().toMap();
    }
  }

  private static Future<String> deploy(Borough borough, String pattern, int version) {
    return borough.deployService(pattern, Club.class, ClubActor::new, new ActorOptions().setVersion(version));
  }

  @Test
  @SmokeTest
  void theIndexFollowsItsRowsAndADuplicateChangesNothing(Borough borough) {
    await(deploy(borough, "club/*", 0));
    Club club = borough.service(Club.class, "club/chess");
    Partition partition = borough.partition("club/chess");
    club.save(1, new Member("ada@a"));
    club.save(2, new Member("bob@a"));
    club.save(2, new Member("bob@a"));
    BufferSink earlier = new BufferSink();
    await(partition.exportTo(earlier));

    for (long id : new long[] {2, 3}) { // a change and an insert
      assertThatThrownBy(() -> club.save(id, new Member("ada@a"))).hasMessageContaining("member 1 has this email");
    }
    BufferSink refused = new BufferSink();
    await(partition.exportTo(refused));
    assertThat(refused.text().lines().skip(1)).isEqualTo(earlier.text().lines().skip(1).toList());

    club.save(1, new Member("ada@b"));
    club.save(3, new Member("ada@a"));
    club.remove(2);
    club.remove(2);
    assertThat(club.idsByEmail()).isEqualTo(Map.of("ada@b", 1L, "ada@a", 3L));
    assertThat(await(partition.list(new ScanOptions()))).as("two rows in each table").hasSize(4);

    // A rewind is an import of the earlier state.
    await(partition.importFrom(new ListStream<>(List.of(Buffer.buffer(earlier.text())), null)));
    club.save(2, new Member("ada@b"));
    assertThat(club.idsByEmail()).isEqualTo(Map.of("ada@a", 1L, "ada@b", 2L));
  }

  /** A step has at most 1,000 rows, so the larger club takes several steps. */
  @Test
  void aMigrationIndexesExistingRowsAndFailsAtADuplicate(Borough borough, BoroughCluster cluster) {
    await(deploy(borough, "old/*", 0));
    Club unique = borough.service(Club.class, "old/unique");
    Club twice = borough.service(Club.class, "old/twice");
    unique.saveUnindexed(LongStream.range(0, 1_100).mapToObj(id -> new Member(id + "@a")).toList());
    twice.saveUnindexed(List.of(new Member("ada@a"), new Member("ada@a")));

    cluster.roll(node -> deploy(node, "old/*", 1));

    assertThat(unique.idsByEmail()).hasSize(1_100).containsEntry("1099@a", 1_099L);
    assertThatThrownBy(twice::idsByEmail).hasMessageContaining("member 0 has this email");
  }
}
