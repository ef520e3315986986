package dev.rondo.etcd.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/**
 * The {@link ConfigDataLoader} for {@code etcd:} imports. It never calls etcd. At startup, it
 * returns only the empty sources of an {@link ImportMarker}, because Spring has not yet read the
 * profile-specific files, which may contain the endpoints. Later, it returns the {@link Contents}
 * that have already been read.
 */
final class EtcdLoader implements ConfigDataLoader<EtcdLocation> {
  /**
   * Supplies property sources that have already been read from etcd. The loader looks for an
   * instance in the bootstrap context, where {@link ImportListener} and {@link Activation} register
   * one.
   */
  interface Contents {
    ConfigData at(ImportMarker marker);
  }

  static final Contents NOTHING = marker -> marker.around(List.of(), List.of());

  @Override
  public ConfigData load(ConfigDataLoaderContext context, EtcdLocation location) {
    Contents contents = context.getBootstrapContext().getOrElse(Contents.class, null);
    return (contents == null ? NOTHING : contents).at(new ImportMarker(location));
  }
}
