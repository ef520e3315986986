package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.spring.source.ConfigFolder;
import java.util.List;

/** The contents of all of the application's configuration folders at one etcd revision. */
record ConfigSnapshot(Revision revision, List<ConfigFolder> folders) {
  ConfigSnapshot {
    folders = List.copyOf(folders);
  }

  boolean isEmpty() {
    return folders.stream().allMatch(folder -> folder.keys().isEmpty());
  }
}
