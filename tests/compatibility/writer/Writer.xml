<Project Sdk="Microsoft.NET.Sdk">
  <!-- With this file, add-data.sh builds the folder against a release, outside the repository. -->
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <InvariantGlobalization>true</InvariantGlobalization>
    <!-- The name of the tests that also compile this folder, because only they may restore a backup. -->
    <AssemblyName Condition="'$(ReleaseName)' != 'aed9852'">RaftAkka.Hosting.Tests</AssemblyName>
    <DefineConstants Condition="'$(ReleaseName)' == '70fefb1'">RELEASE_70FEFB1</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '0fb5db39'">RELEASE_0FB5DB39</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == 'd949f0fb'">RELEASE_D949F0FB</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '460a43d6'">RELEASE_460A43D6</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '16e8e4ab'">RELEASE_16E8E4AB</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '1783075d'">RELEASE_1783075D</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '4fad736b'">RELEASE_4FAD736B</DefineConstants>
    <DefineConstants Condition="'$(ReleaseName)' == '513d23fc'">RELEASE_513D23FC</DefineConstants>
    <IsEarly Condition="'$(ReleaseName)' == 'aed9852' Or '$(ReleaseName)' == '70fefb1'">true</IsEarly>
    <HasViews Condition="'$(IsEarly)' != 'true' And '$(ReleaseName)' != '0fb5db39' And '$(ReleaseName)' != 'd949f0fb'">true</HasViews>
  </PropertyGroup>
  <ItemGroup>
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.KeyValue/RaftAkka.KeyValue.csproj" />
    <Compile Remove="Since70fefb1/**" Condition="'$(ReleaseName)' == 'aed9852'" />
    <Compile Remove="Aed9852/**" Condition="'$(ReleaseName)' != 'aed9852'" />
    <Compile Remove="Since0fb5db39/**" Condition="'$(IsEarly)' == 'true'" />
    <Compile Remove="SinceD949f0fb/**" Condition="'$(IsEarly)' == 'true' Or '$(ReleaseName)' == '0fb5db39'" />
    <Compile Remove="Since460a43d6/**" Condition="'$(HasViews)' != 'true'" />
    <Compile Remove="Since16e8e4ab/**" Condition="'$(HasViews)' != 'true' Or '$(ReleaseName)' == '460a43d6'" />
    <!-- Only these releases compile the entities. The tests read their data with aggregates. -->
    <Compile Remove="Entities/**" />
    <Compile Include="Entities/Baskets.cs;Entities/CommandsOnce.cs"
             Condition="'$(ReleaseName)' == '1783075d' Or '$(ReleaseName)' == '4fad736b'" />
    <Compile Include="Entities/*.cs;$(Samples)/Upgrade/WalletEntity.cs" Condition="'$(ReleaseName)' == '513d23fc'" />
    <Compile Remove="Since4fad736b/**"
             Condition="!Exists('$(ReleaseSources)/src/RaftAkka.Persistence/Decisions')
                        And !Exists('$(ReleaseSources)/src/RaftAkka.Journal')" />
    <Compile Remove="Since513d23fc/**" Condition="!Exists('$(ReleaseSources)/src/RaftAkka.Persistence/Headers')" />
    <Compile Remove="SinceCatalog/**" Condition="!Exists('$(ReleaseSources)/src/RaftAkka.Journal/Catalog')" />
    <!-- For the host of aggregates. -->
    <FrameworkReference Include="Microsoft.AspNetCore.App"
                        Condition="Exists('$(ReleaseSources)/src/RaftAkka.Persistence/Headers')" />
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.Views/RaftAkka.Views.csproj"
                      Condition="'$(HasViews)' == 'true'" />
  </ItemGroup>
  <ItemGroup Condition="'$(IsEarly)' != 'true'">
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.Etcd/RaftAkka.Etcd.csproj" />
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.Persistence/RaftAkka.Persistence.csproj" />
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.Cluster/RaftAkka.Cluster.csproj"
                      Condition="'$(ReleaseName)' != '0fb5db39'" />
    <!-- 192 MiB, so that a small store gets a memory limit. -->
    <RuntimeHostConfigurationOption Include="System.GC.HeapHardLimit" Value="201326592" />
  </ItemGroup>
</Project>
