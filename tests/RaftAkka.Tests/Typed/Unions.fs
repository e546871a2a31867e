// Versions of one union, which FSharpUnionTests compiles. The compiler lays a union out by the number of its
// cases, and by whether they have fields.
namespace Shared
type Holder<'T> = { One: 'T; Maybe: 'T option; Many: 'T list; Boxed: obj }
type Spare<'T> = { Fine: Result<'T, string>; Absent: 'T voption; Failed: Result<'T, string> }

namespace OneName
type Change = | Resumed

namespace OneWithField
type Change = Tagged of tag: string

namespace TwoNames
type Change = Suspended | Resumed

namespace ThreeNames
type Change = Suspended | Deleted | Resumed

namespace Three
type Change = Suspended | Resumed | Tagged of tag: string

namespace Four
type Change = Suspended | Resumed | Tagged of tag: string | Opened of name: string

namespace Five
type Change = Opened of name: string | Suspended | Deleted | Resumed | Tagged of tag: string

namespace WithArray
type Change = Noted of string array | Resumed | Opened of name: string | Suspended

namespace Hidden
type Change = private Deleted | Opened of name: string | Resumed | Suspended

namespace ThreeWithoutEquality
[<NoEquality; NoComparison>]
type Change = Suspended | Resumed | Opened of name: string

namespace FourWithoutEquality
[<NoEquality; NoComparison>]
type Change = Deleted | Suspended | Resumed | Opened of name: string

namespace StructOfNames
[<Struct>]
type Change = Suspended | Resumed

namespace StructOfThree
[<Struct>]
type Change = Suspended | Resumed | Opened of name: string

namespace StructOfFive
[<Struct>]
type Change = Moved of place: string | Deleted | Opened of name: string | Suspended | Resumed

namespace GenericThree
type Change<'T> = Suspended | Resumed | Opened of name: 'T

namespace GenericFour
type Change<'T> = Deleted | Suspended | Resumed | Opened of name: 'T

namespace Renamed
open System.Text.Json.Serialization
type Change =
    | Paused
    | [<JsonPropertyName("Resumed")>] Continued
    | Tagged of tag: string
    | [<JsonPropertyName("Opened")>] Begun of name: string

namespace OneHidden
type Change = private Opened of name: string

namespace OneStruct
[<Struct>]
type Change = Opened of name: string

namespace WithoutHelpers
[<DefaultAugmentation(false)>]
type Change = Opened of name: string | Resumed

namespace CapitalTag
type Change = Suspended | Resumed | Deleted | Labelled of Tag: string

namespace CapitalTagFirst
type Change = Labelled of Tag: string | Suspended | Resumed | Deleted

namespace TakenName
open System.Text.Json.Serialization
type Change = | [<JsonPropertyName("Resumed")>] Continued | Resumed

namespace Wider
type Change = Suspended | Resumed | Tagged of tag: string | Opened of name: string * note: string

namespace Reused
open System.Text.Json.Serialization
type Change =
    | Paused
    | [<JsonPropertyName("Resumed")>] Continued
    | Tagged of tag: string
    | [<JsonPropertyName("Opened")>] Begun of name: string
    | [<JsonPropertyName("Resumed2")>] Resumed
    | [<JsonPropertyName("Opened2")>] Opened of name: string

namespace ReusedWithoutEquality
open System.Text.Json.Serialization
[<NoEquality; NoComparison>]
type Change =
    | [<JsonPropertyName("Resumed")>] Continued
    | [<JsonPropertyName("Resumed2")>] Resumed
    | Opened of name: string
