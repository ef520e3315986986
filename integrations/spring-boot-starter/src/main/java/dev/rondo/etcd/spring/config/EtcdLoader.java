package dev.rondo.etcd.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/**
 * Gives Spring the sources of an import, without a call to etcd. At the start these are only the
 * markers: Spring has not yet read the files of the profiles, which may have the endpoints.
 */
final class EtcdLoader implements ConfigDataLoader<EtcdLocation> {
  /** What was read from etcd already. Whoever has some registers it in the bootstrap context. */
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
