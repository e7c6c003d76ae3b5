package io.borough.verticles.simulation.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.impl.VertxThread;
import io.vertx.core.impl.deployment.DefaultDeploymentManager;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.WorkerPool;
import io.vertx.core.internal.deployment.DeploymentContext;
import io.vertx.core.spi.VertxThreadFactory;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Makes the real Vert.x of a life, whose event loops, workers and other threads are tasks of the world. */
final class VirtualVertx extends NioTransport implements VertxThreadFactory {
  private static final Field DEPLOYING = field(DefaultDeploymentManager.class, "deploying");
  private static final Field HOOKS = field(CloseFuture.class, "children");
  private static final Field VIRTUAL_THREADS = field(VertxImpl.class, "virtualThreadWorkerPool");

  private final Life life;

  private VirtualVertx(Life life) {
    this.life = life;
  }

  static Vertx of(Life life) {
    VirtualVertx threads = new VirtualVertx(life);
    Vertx vertx = VertxBootstrap.create() // with a larger pool, a thread's id would choose its event loop
        .options(new VertxOptions().setEventLoopPoolSize(1).setDisableTCCL(true).setFileSystemOptions(
            new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)))
        .serviceProviders(List.of()).verticleFactories(List.of())
        .transport(threads).threadFactory(threads)
        .executorServiceFactory((factory, size, maxSize) ->
            new VirtualWorkers(life, "vertx", maxSize == 1, Integer.MAX_VALUE))
        .init().vertx();
    ((VertxInternal) vertx).blockedThreadChecker().close(); // a real thread, which has nothing to watch
    threads.replaceVirtualThreads(vertx);
    return vertx;
  }

  /** Vert.x has no option for the threads that start and stop a verticle on virtual threads. */
  private void replaceVirtualThreads(Vertx vertx) {
    try {
      VIRTUAL_THREADS.set(vertx, new WorkerPool(new VirtualWorkers(life, "virtual", false, Integer.MAX_VALUE) {
        @Override
        public void execute(Runnable work) {
          super.execute(() -> life.world().threads().run(life, work));
        }
      }, null));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public EventLoopGroup eventLoopGroup(int type, int threads, ThreadFactory factory, int ioRatio) {
    return new VirtualLoop(life) {
      /** Gives each context a loop of its own, which allows the most orders of tasks. */
      @Override
      public EventLoop next() {
        life.execute(VirtualVertx.this::orderCloseHooks); // before the loop's first task
        return new VirtualLoop(life);
      }
    };
  }

  /** Has new verticles run their close hooks in the order of their adding. Vert.x follows their identity hashes. */
  private void orderCloseHooks() {
    try {
      for (Object each : ((Map<?, ?>) DEPLOYING.get(((VertxInternal) life.vertx()).deploymentManager())).values()) {
        for (Context context : ((DeploymentContext) each).deployment().contexts()) {
          CloseFuture hooks = ((ContextInternal) context).closeFuture();
          if (HOOKS.get(hooks) == null) {
            HOOKS.set(hooks, new LinkedHashMap<>());
          }
        }
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field field(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("this version of Vert.x has other fields", e);
    }
  }

  /** Returns a thread that is only a task. Vert.x starts one to report that it has closed. */
  @Override
  public VertxThread newVertxThread(Runnable work, String name, boolean worker, long maxTime, TimeUnit unit) {
    return new VertxThread(work, name, worker, maxTime, unit) {
      @Override
      public void start() {
        life.execute(work);
      }
    };
  }
}
