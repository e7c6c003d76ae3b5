package io.borough.examples.typescript;

import io.borough.ItemStream;
import io.borough.Listing;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.testing.ListStream;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Flow;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A probe in its partition. */
public final class ProbeActor extends ServiceActor implements Probe {
  private final Value<Long> count = declareValue("count", Long.class, 0L);
  private final Table<Long, String> rows = declareTable("rows", Long.class, String.class);
  private final Subscribers<Long> watchers = new Subscribers<>();

  @Override
  public Future<Long> add(long amount) {
    long sum = count.update(before -> before + amount);
    turn().onCommit(revision -> watchers.publish(sum));
    return Future.succeededFuture(sum);
  }

  @Override
  public Future<Long> add(long amount, int times) {
    return add(amount * times);
  }

  @Override
  public Future<Long> addAll(Map<String, Long> amounts) {
    return add(amounts.values().stream().mapToLong(Long::longValue).sum());
  }

  @Override
  public Future<Long> count() {
    return Future.succeededFuture(count.get());
  }

  @Override
  public Future<Void> reset() {
    count.delete();
    turn().onCommit(revision -> watchers.end());
    return Future.succeededFuture();
  }

  @Override
  public Future<String> name() {
    return Future.succeededFuture(turn().partition());
  }

  @Override
  public Future<Void> refuse(long number) {
    throw new HandlerException(503, "OVERLOADED", "not now", JsonObject.of("number", number));
  }

  @Override
  public Future<List<String>> list(List<String> same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<Map<String, Long>> map(Map<String, Long> same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<Tree> tree(Tree same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<Standing> standing(Standing same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<String> text(String same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<Double> real(double same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<BigDecimal> decimal(BigDecimal same) {
    return Future.succeededFuture(same);
  }

  @Override
  public Future<String> digits(long number) {
    return Future.succeededFuture(Long.toString(number));
  }

  @Override
  public Future<JsonObject> number(String digits) {
    return Future.succeededFuture(JsonObject.of("n", new BigDecimal(digits)));
  }

  @Override
  public Future<List<Double>> reals(long seed) {
    Random random = new Random(seed);
    return Future.succeededFuture(Stream.of(
            random.longs(3_000).mapToDouble(Double::longBitsToDouble).filter(Double::isFinite),
            random.doubles(3_000).map(each -> each * Math.pow(10, random.nextInt(-5, 30))),
            IntStream.rangeClosed(-1_074, 1_023).mapToDouble(power -> Math.scalb(1.0, power)),
            DoubleStream.of(2e23, 2.1373303906659144E25, Double.MAX_VALUE, 0.0, -0.0))
        .flatMap(DoubleStream::boxed).toList());
  }

  @Override
  public Future<ReadStream<Long>> watch() {
    return Future.succeededFuture(watchers.add());
  }

  @Override
  public Future<Integer> watchers() {
    return Future.succeededFuture(watchers.count());
  }

  @Override
  public Future<ReadStream<Long>> addAndWatch() {
    return add(1).compose(sum -> watch());
  }

  @Override
  public Future<ReadStream<Long>> cut(List<Long> items) {
    return Future.succeededFuture(watchers.add(new Listing<>(items, true), items.size()));
  }

  @Override
  public Future<ReadStream<String>> lines(List<String> same) {
    return Future.succeededFuture(new ListStream<>(same, null));
  }

  @Override
  public Flow.Publisher<Page.Row<Long, String>> stored(List<String> texts) {
    IntStream.range(0, texts.size()).forEach(place -> rows.put((long) place, texts.get(place)));
    return ItemStream.of(rows.scan()).toPublisher();
  }

  @Override
  public Future<ReadStream<Buffer>> bytes(List<String> pieces) {
    return Future.succeededFuture(new ListStream<>(pieces.stream().map(Buffer::buffer).toList(), null));
  }
}
