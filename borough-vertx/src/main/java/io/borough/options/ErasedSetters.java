package io.borough.options;

import java.util.List;

/**
 * Gives these setters of {@link BoroughOptions} a second signature in the class file, which returns {@code Object}.
 *
 * <p>Programs that were compiled against the release with feature level 8 link to that signature; others link to the
 * one that returns {@code BoroughOptions}. The compiler writes both, because the type variable is erased. A new setter
 * does not belong here.
 *
 * @param <T> the class of options
 */
interface ErasedSetters<T> {
  T setHost(String host);

  T setAdvertisedHost(String advertisedHost);

  T setAdvertisedPort(int advertisedPort);

  T setAdvertisedBusPort(int advertisedBusPort);

  T setAdvertisedRaftPort(int advertisedRaftPort);

  T setAdvertisedHttpPort(int advertisedHttpPort);

  T setPort(int port);

  T setBusPort(int busPort);

  T setRaftPort(int raftPort);

  T setHttpPort(int httpPort);

  T setBase(List<String> base);

  T setRole(Role role);

  T setHttpHosts(List<String> httpHosts);

  T setHttpCors(List<String> httpCors);

  T setDataDir(String dataDir);

  T setZone(String zone);

  T setWeight(int weight);

  T setRequestTimeoutMs(long requestTimeoutMs);

  T setMaxRequestsInFlight(int maxRequestsInFlight);

  T setStartTimeoutMs(long startTimeoutMs);
}
