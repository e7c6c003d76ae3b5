package io.borough.verticles.handler.actor;

import io.borough.PartitionActor;
import io.borough.ViewFunction;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.topology.NamePattern;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Warns once of each view whose value or table the actors of its partitions do not declare. The first actor of a
 * deployment shows what it declares: none is created for the check, because a constructor may have effects.
 *
 * <p>Thread: any.
 */
public final class ViewSourceCheck {
  private static final Logger LOG = EscapingLogger.of(ViewSourceCheck.class);

  private final Map<String, Deployment> deployments;
  private final Map<String, Source> sources = new HashMap<>(); // by the view's name; guarded by this, as the next
  private final Set<Source> warned = new HashSet<>();

  private record Source(String view, String partitions, String declaration) {}

  /** Creates a check of a registry's later deployments. */
  public ViewSourceCheck(DeploymentRegistry registry) {
    deployments = registry.all();
    registry.watchActors(this::watching);
  }

  /** Notes a view that this node has declared. */
  public synchronized void add(String view, String partitions, ViewFunction function) {
    String declaration = ActorCalls.declarationOf(function);
    if (declaration == null) {
      sources.remove(view);
    } else {
      sources.put(view, new Source(view, partitions, declaration));
      check(sources.get(view));
    }
  }

  /** Returns the supplier of a deployment's actors, which checks the views when it has made the first one. */
  Supplier<PartitionActor> watching(Deployment.Actors actors) {
    return () -> {
      PartitionActor actor = actors.actor().get();
      if (actor != null && actors.declarations() == null) {
        actors.learnState(actor);
        actors.setDeclarations(ActorCalls.declarations(actor));
        checkAll();
      }
      return actor;
    };
  }

  private synchronized void checkAll() {
    sources.values().forEach(this::check);
  }

  private void check(Source source) {
    String enclosing = NamePattern.longest(deployments.keySet(), source.partitions());
    List<List<String>> declared = new ArrayList<>();
    deployments.forEach((pattern, deployment) -> {
      if (deployment instanceof Deployment.Actors actors
          && (pattern.equals(enclosing) || NamePattern.longest(List.of(source.partitions()), pattern) != null)) {
        declared.add(actors.declarations());
      }
    });
    if (!declared.isEmpty() && declared.stream().allMatch(each -> each != null && !each.contains(source.declaration()))
        && warned.add(source)) {
      LOG.warn("the view {} reads {}, which this node's actors of {} do not declare; they declare {}", source.view(),
          source.declaration(), source.partitions(), declared.stream().flatMap(List::stream).distinct().toList());
    }
  }
}
