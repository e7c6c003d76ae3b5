package io.borough.verticles.kit.history;

import io.borough.Listing;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;

/** A service with a numbered stream. */
public interface Diary {
  /** The partitions' names. */
  String PATTERN = "diary-*";

  /** Writes a page, and returns its number. */
  Future<Long> write(String text);

  /** Returns the pages after a number, and those that are written from now on. */
  @Shared
  Future<ReadStream<Page>> after(long number);

  /** What was written. */
  record Page(long number, String text) {}

  /** Keeps a diary in its partition, and gives its readers five former pages at a time. */
  final class Keeper extends ServiceActor implements Diary {
    private static final Codec<Page> PAGE = Codec.of(Page.class);
    private static final int PART = 5;

    private final Subscribers<Page> readers = new Subscribers<>();
    private long last;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.list(new ScanOptions().setReverse(true).setLimit(1)).map(newest -> {
        last = newest.isEmpty() ? 0 : PAGE.decode(newest.get(0).value()).number();
        return null;
      });
    }

    @Override
    public Future<Long> write(String text) {
      Page page = new Page(++last, text);
      turn().put(Codec.int64().encode(last), PAGE.encode(page));
      turn().onCommit(revision -> readers.publish(page));
      return Future.succeededFuture(last);
    }

    @Override
    public Future<ReadStream<Page>> after(long number) {
      return state().list(new ScanOptions().setGt(Codec.int64().encode(number)).setLimit(PART))
          .map(missed -> readers.add(Listing.map(missed, each -> PAGE.decode(each.value())), PART));
    }
  }
}
