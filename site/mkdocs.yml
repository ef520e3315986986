# The manual as a web site. site/build builds it with Zensical, from the pages that stage.py has copied.
site_name: Rondo
site_description: The Java client for etcd that stays up when members fail
docs_dir: target/pages
site_dir: target/html
extra_css: [rondo.css]

strict: true

theme:
  font: false # or each visitor would load fonts from another site
  icon:
    logo: lucide/refresh-cw
  favicon: favicon.svg
  features: [navigation.sections, navigation.footer, content.code.copy, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

plugins:
  - search:
      separator: '[\s\-_,:!=\[\]()"`/]+|\.(?!\d)' # finds "exactlyOnce" in "builder().exactlyOnce()"

markdown_extensions:
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors that GitHub makes
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}

nav:
  - Start:
      - Overview: README.md
      - docs/getting-started.md
      - Common questions: docs/README.md
      - docs/guarantees.md
  - Read and write:
      - docs/guide/keys.md
      - docs/guide/calls-and-retries.md
      - docs/guide/typed-values.md
      - docs/guide/transactions.md
      - docs/guide/batching.md
      - docs/guide/watches.md
      - docs/guide/caches.md
  - Coordinate:
      - docs/guide/leases.md
      - docs/guide/locks.md
      - docs/guide/leader-election.md
      - docs/guide/services.md
      - docs/guide/groups-and-counters.md
      - docs/guide/process-images.md
  - Connect:
      - docs/guide/endpoints.md
      - docs/guide/kubernetes-and-proxies.md
      - docs/guide/tls.md
      - docs/guide/authentication.md
  - Failover:
      - docs/guide/how-failover-works.md
      - docs/guide/when-a-member-fails.md
  - Operate:
      - docs/production.md
      - docs/guide/observability.md
      - docs/guide/shutdown.md
      - docs/guide/members.md
      - docs/guide/backup-and-restore.md
  - Test:
      - docs/guide/testing.md
      - docs/guide/companion-program.md
      - docs/guide/console-and-drill.md
  - Integrate:
      - docs/integrations/spring-boot.md
      - docs/integrations/spring-boot-configuration.md
      - docs/integrations/spring-cloud.md
      - docs/integrations/spring-integration.md
      - docs/integrations/grpc.md
      - docs/integrations/kotlin.md
      - docs/coming-from-jetcd.md
  - Recipes:
      - docs/recipes/configuration.md
      - docs/recipes/elected-job.md
      - docs/recipes/work-queue.md
      - docs/recipes/shards.md
      - docs/recipes/space-usage.md
      - docs/recipes/mirror.md
  - Reference:
      - docs/settings.md
      - docs/guide/troubleshooting.md
      - docs/guide/etcd-bugs.md
      - docs/glossary.md
      - benchmarks/README.md
      - benchmarks/method.md
      - CHANGELOG.md
  - Javadoc: javadoc/index.html
