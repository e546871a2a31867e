<linker>
  <!-- Akka.Hosting adds the configuration of Akka.Streams, which names these types. The rest of that assembly is large and unused. -->
  <assembly fullname="Akka.Streams">
    <type fullname="Akka.Streams.Serialization.StreamRefSerializer" />
    <type fullname="Akka.Streams.Implementation.StreamRef.SinkRefImpl" />
    <type fullname="Akka.Streams.Implementation.StreamRef.SourceRefImpl" />
    <type fullname="Akka.Streams.Implementation.StreamRef.IStreamRefsProtocol" />
  </assembly>
</linker>
