package io.borough.verticles.cli.node;

import io.borough.Admin;
import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.Exchange;
import io.borough.ExposedAddress;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.ItemSink;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.RequestVerticle;
import io.borough.StateDeclaration;
import io.borough.Subscription;
import io.borough.Task;
import io.borough.Turn;
import io.borough.TypedChangeStream;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.error.ErrorCode;
import io.borough.info.Health;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ViewInfo;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node that only notes what is done to it: for tests of what a process does around a node. */
final class FakeNode implements Borough {
  /** What was done, in order. */
  final List<String> done = new ArrayList<>();

  /** The implementation of the tasks that were registered last. */
  Function<Task, ?> tasks;

  /** The context class loader of their registration. */
  ClassLoader tasksLoader;

  /** The options of the actors that were deployed last. */
  DeploymentOptions actorOptions;

  Runnable onStart = () -> { };
  Future<Void> started = Future.succeededFuture();
  Future<Void> stopped = Future.succeededFuture();

  @Override
  public Future<Void> start() {
    done.add("start");
    onStart.run();
    return started;
  }

  @Override
  public Future<Void> stop() {
    done.add("stop");
    return stopped;
  }

  @Override
  public void close() {
    stop().await();
  }

  @Override
  public String nodeId() {
    return "self";
  }

  @Override
  public Borough turns(String partitions, Function<Turn, Future<Payload>> turn) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough turns(String partitions, Function<Turn, Future<Payload>> turn,
      Function<ReadTurn, Future<Payload>> read) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<String> deployActor(String partitions, Supplier<? extends PartitionActor> actor,
      DeploymentOptions options) {
    done.add(options.getInstances() + " instances for " + partitions);
    actorOptions = options;
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this node runs no actors"));
  }

  @Override
  public Future<String> deploy(String partitions, Supplier<? extends RequestVerticle> handler,
      DeploymentOptions deploymentOptions) {
    done.add("for " + partitions);
    return deploy(handler, deploymentOptions);
  }

  @Override
  public Future<String> deploy(Supplier<? extends RequestVerticle> handler, DeploymentOptions options) {
    try {
      done.add("deploy " + handler.get().getClass().getSimpleName());
      return Future.succeededFuture("id");
    } catch (RuntimeException e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public <T> Borough tasks(Class<T> type, Function<Task, ? extends T> implementation, TaskOptions options) {
    tasks = implementation;
    tasksLoader = Thread.currentThread().getContextClassLoader();
    return this;
  }

  @Override
  public ReadStream<String> partitions(String prefix) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T, C extends Comparable<? super C>> Subscription<T> follow(C after,
      Function<C, Future<ReadStream<T>>> subscribe, Function<T, C> cursor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<RingInfo> ring() {
    return Future.succeededFuture(new RingInfo("c", "id", 1, 2, 0, List.of(node("other", 1), node("self", 11)),
        List.of()));
  }

  private static NodeInfo node(String nodeId, int firstPort) {
    return new NodeInfo(nodeId, "127.0.0.1", firstPort, firstPort + 1, firstPort + 2, -1, NodeState.UP, "", 1, 0);
  }

  @Override
  public Future<Void> join(List<String> addresses) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Void> leave() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough leftHandler(Handler<Void> handler) {
    return this;
  }

  @Override
  public Partition partition(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Payload> request(String partition, Payload request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Payload> request(String partition, Payload request, RequestOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough exceptionHandler(Handler<Throwable> handler) {
    return this;
  }

  @Override
  public ChangeStream changes(String prefix, ChangeOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <K, V> TypedChangeStream<K, V> changes(String prefix, StateDeclaration<K, V> state, ChangeOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<List<OutboxSummary>> outboxes(String prefix, String after, int limit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<List<OutboxSummary>> outboxesNeedingAttention(String prefix, String after, int limit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough task(String name, TaskOptions options, Function<Task, Future<Payload>> function) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> Borough tasks(Class<T> tasks, Function<Task, ? extends T> implementation, TaskOptions options,
      Map<String, TaskOptions> byMethod) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough schedule(String name, Cron cron, TaskOptions options, Function<Task, ? extends Future<?>> function) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <S, T> ItemSink<T> sink(Class<S> service, String partition, RequestOptions options,
      BiConsumer<S, List<T>> call) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <I, A> Exchange<I, A> exchange(String partition, Class<I> items, Class<A> answers, RequestOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<ExposedAddress> expose(String address, String pattern, BusOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> PartitionSender<T> sender(String partition, RequestOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough interceptOutgoing(Interceptor<Invocation> interceptor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Borough interceptIncoming(Interceptor<? super Invocation.Incoming> interceptor) {
    throw new UnsupportedOperationException();
  }

  @Override
  public View view(String name, int version, String partitions, ViewFunction function) {
    throw new UnsupportedOperationException();
  }

  @Override
  public View view(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<List<ViewInfo>> views() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Admin admin() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Health> readiness() {
    throw new UnsupportedOperationException();
  }
}
