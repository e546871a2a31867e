<linker>
  <!-- Akka.Hosting adds the configuration of Akka.Streams, which names these types. The rest of that assembly is large and unused. -->
  <assembly fullname="Akka.Streams">
    <type fullname="Akka.Streams.Serialization.StreamRefSerializer" />
    <type fullname="Akka.Streams.Implementation.StreamRef.SinkRefImpl" />
    <type fullname="Akka.Streams.Implementation.StreamRef.SourceRefImpl" />
    <type fullname="Akka.Streams.Implementation.StreamRef.IStreamRefsProtocol" />
  </assembly>
  <!-- BackupTargets loads this type by name. -->
  <assembly fullname="RaftAkka.S3">
    <type fullname="RaftAkka.S3.S3Target" />
  </assembly>
  <!-- The AWS SDK loads these by name to assume a role, as for a service account in Kubernetes. -->
  <assembly fullname="AWSSDK.SecurityToken">
    <type fullname="Amazon.SecurityToken.AmazonSecurityTokenServiceClient" />
    <type fullname="Amazon.SecurityToken.AmazonSecurityTokenServiceConfig" />
  </assembly>
</linker>
