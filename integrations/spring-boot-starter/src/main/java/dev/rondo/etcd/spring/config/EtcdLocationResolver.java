package dev.rondo.etcd.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;

/** Recognizes {@code etcd:} in {@code spring.config.import}. */
final class EtcdLocationResolver implements ConfigDataLocationResolver<EtcdLocation> {
  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(EtcdLocation.SCHEME);
  }

  @Override
  public List<EtcdLocation> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of(new EtcdLocation(location));
  }
}
