var Pi=Symbol.for("holdfast"),ke=class extends Error{constructor(e,t={}){super(e,t),Object.assign(this,t),Object.defineProperty(
this,Pi,{value:!0})}static[Symbol.hasInstance](e){return vd(e,this)}},it=class extends ke{name="LockTimeoutError";code="\
TIMEOUT"},at=class extends ke{name="LockLostError";code="LOST"},mn=class extends ke{name="LockBackendError";code="BACKEN\
D"},w=class extends ke{name="LockOptionsError";code="OPTIONS"},fn=class extends ke{name="LockClosedError";code="CLOSED"};
function vd(n,e){if(Object.prototype.isPrototypeOf.call(e.prototype,Object(n)))return!0;if(!Ee(n))return!1;let t=Object.
getPrototypeOf(e)===ke;return e===ke||t&&Reflect.construct(e,[""]).code===n.code}function Ee(n,e){let{[Pi]:t,code:r}=Object(
n);return t===!0&&(!e||r===e)}var zo=class{#e;constructor(e){this.#e=e}cancel(){clearTimeout(this.#e)}unref(){this.#e.unref?.()}},zn={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(n,e)=>new zo(setTimeout(e,Math.min(Math.max(n,0),2147483647))),random:()=>Math.random(),
randomBytes:n=>crypto.getRandomValues(new Uint8Array(n))};var Ad={defineCommand:"ioredis",sendCommand:"node-redis",customCommand:"command",send:"command"};function Jn(n){if(Array.
isArray(n))throw new w('Expected an adapter but got an array. Pass one adapter, such as ioredis(client), or combine seve\
ral with "holdfast/quorum".');let e=r=>typeof Object(n)[r]=="function",t=Object.entries(Ad).find(([r])=>e(r));if(t)throw new w(
`Expected an adapter but got a raw client. Wrap it in the adapter from "holdfast/${t[1]}".`);if(!e("set")||!e("eval"))throw new w(
"Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCK\
S), upstash.fromEnv(env), database(pool) or memory().");return n}var b=class extends Error{name="AdapterError";constructor(e,t={}){super(e,t);let{cause:r,...o}=t;Object.assign(this,o)}},
Jo=n=>Object(n).name==="AdapterError";function De(n){if(Jo(n))return n;let{definitive:e,hint:t}=Object(n);return{definitive:e===
!0,hint:typeof t=="string"?t:void 0}}var Ld=/is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/,
Cd={hint:"The client failed, which an outage can also cause. If this persists, check its version, its options and its ad\
apter",isPermanent:!1},Ii="Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS",qi="\
Enable TLS on the server, or connect without it",_d=[[/^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
Ii,!0],[/invalid peer certificate|certificate is not trusted/,Ii,!0],[/server does not support SSL/,qi,!0],[/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /,
qi,!1],[/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,"Use a TLS version that the client and server both suppor\
t",!0],[/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /,"Check the URL",!0]];function pn(n){let{name:e,code:t,message:r}=Object(n);
return e==="ReferenceError"||e==="TypeError"&&(Ld.test(r)||/^ERR_INVALID_ARG/.test(t))}function Zn(n){try{if(pn(n))return Cd;
for(let e=n,t=0;e&&t<4;t++){let{code:r,message:o,cause:s,sourceError:i,errors:a}=Object(e),c=_d.find(([l])=>l.test(`${r}\
 ${o}`));if(c)return{hint:c[1],isPermanent:c[2]};e=s??i??a?.[0]}}catch{}}var Zo="t[\\w-]{22}";var es=new RegExp(`^[.?]?${Zo}(?::(\\*|\\d*))?(?: (.*))?$`,"s"),Di="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz\
0123456789-_",Nd=528,Pd=10,er=class{#e;#t=new Uint8Array;#n=0;#r=0;constructor(e){this.#e=e}mint(e,t="",r=1){let o=this.#e.
now();(this.#n===this.#t.length||Math.abs(o-this.#r)>Pd)&&(this.#r=o,this.#t=this.#e.randomBytes(Nd),this.#n=0);let i=[];
for(let l=this.#n+22;this.#n<l;this.#n++)i.push(Di.charCodeAt(this.#t[this.#n]%Di.length));let a=String.fromCharCode(...i),
c=r>1?`t${a}:${r===1/0?"*":r}`:`t${a}${t}`;return e?`${c} ${e}`:c}},ts=n=>n[0]==="t"&&es.test(n),$i=n=>n[23]===":",Mi=n=>n[0]===
"?",$e=n=>n[0]===".",tr=n=>$e(n)&&ts(n.slice(1)),Me=(n,e)=>n===e||n==="?"+e,ve=n=>n.replace(/^[.?]/,""),N=n=>n.slice(0,23),
Ae="sub(1, 23)";function Fi(n){let e=/^[.?]?(t[\w-]+)/.exec(n)?.[1];return e?.length===23?e:void 0}var Ui="match('^([.?]\
?)(t[%w_-]+)')",$=n=>es.exec(n)?.[2]||void 0,Hi="match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')",nr=n=>/^[.?]?t[\w-]+:/.test(n),
rr="find('^[.?]?t[%w_-]+:')",Fe=(n="")=>/^\??t[\w-]+:0/.test(n),Rt="find('^%??t[%w_-]+:0')";function J(n){let e=n.length>
24&&es.exec(n)?.[1];return e==="*"?1/0:Number(e)||1}var ji="match('^t[%w_-]+:([%d*]+)')",Wi=n=>`t${n}:`,Gi="'t' .. fence\
 .. ':'",Ot=(n="")=>/^t(\d+):$/.exec(n)?.[1],or="match('^t(%d+):$')";var Id="(?<=^|[^A-Za-z_-]|\\\\[a-z]|(?:%|\\\\x|\\\\u00)[\\dA-Fa-f]{2})",qd=/^[a-z]+(_[a-z]+)+$/;function hn(n){return n.
replace(new RegExp(`${Id}${Zo}(?![\\w-])`,"g"),e=>qd.test(e)?e:"<token>").replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi,
"$1$2<secret>@")}var Bi=1e3;function Se(n){return n.length>Bi?`${n.slice(0,Bi)}\u2026 (${n.length} characters)`:n}function Y(n,e=3){
try{let{message:t,code:r,cause:o,errors:s}=Object(n),i=o??s?.[0],a=`${t||r||n}`.replace(/, command was:[\s\S]*/,"");return hn(
a)+(i&&e?`: ${Y(i,e-1)}`:"")}catch{return"an unreadable error"}}var Dd=/\b(HTTP|status:?) 429\b|too many requests|temporarily rate-limited/i,$d=1e3,O=class extends Error{name="FailureE\
rror";failure;constructor(e){super(e.text),this.failure=e}};function Te(n){return{kind:"timeout",text:`did not respond w\
ithin ${Math.round(n)} ms`,hint:"",refused:!1,retryable:!0,isUnanswered:!0}}function Md(n){let{digest:e,code:t,$$typeof:r}=Object(
n);return typeof e=="string"||t==="NEXT_STATIC_GEN_BAILOUT"||typeof r=="symbol"}function S(n,e=t=>({text:t})){if(Object(
n).name==="FailureError")return n.failure;let{text:t,known:r}=e(Y(n).replace(/\.+$/,""));if(Md(n))return{kind:"control-f\
low",text:t,hint:"",refused:!0,retryable:!1,controlFlow:n};let o=De(n),s=Fd(n,o,r),i=o.retryAfter===1/0,a=o.kind==="rate\
-limited"||!o.retryAfter&&Dd.test(t),c=a?$d:o.retryAfter;return{...s,text:t,hint:hn(o.hint??"")||s.hint,retryAfter:i?void 0:
c,isRateLimited:a,isUnanswered:o.kind==="unanswered",endsWait:i,marks:o.marks,isBlocked:o.kind==="blocked",isOvertaken:o.
kind==="overtaken"}}function Fd(n,e,t){if(e.kind==="permanent")return{kind:"permanent",hint:"",refused:!1,retryable:!1};
if(e.definitive)return t??{kind:"unknown",hint:"",refused:!0,retryable:!!e.retryAfter};let r=Zn(n);return r?.isPermanent?
{kind:"permanent",hint:r.hint,refused:!1,retryable:!1}:r?{kind:"configuration",hint:r.hint,refused:!1,retryable:!0}:t||{
kind:"unknown",hint:"",refused:!1,retryable:!0}}function sr(n,e){let t=JSON.stringify(e).slice(1,-1),r=n.text.replaceAll(
e,"<result>").replaceAll(t,"<result>");return new O({...n,text:r})}var Le=4,yn='Use one version, and run "npm ls holdfast" to find the other.';function ir(n){if(n.revision!==Le)throw new w(
`quorum() and createLocks() come from incompatible versions of holdfast. ${yn}`)}var xt=Symbol.for(`holdfast.locks.${Le}`);function ar(n,e){let t=Object(n)[xt];if(t)return t();throw typeof Object(n).request!=
"function"?new w(`The first argument of ${e}() must be the result of createLocks(adapter).`):new w(`${e}() needs the res\
ult of createLocks() from the same version of holdfast. ${yn}`)}function Z(){return new fn("Cannot use these locks becau\
se close() was called.")}function Ki(n){return{now:()=>n.now(),monotonic:()=>n.monotonic(),timer(e,t){let r=n.timer(e,t);
return r.unref(),r},random:()=>n.random(),randomBytes:e=>n.randomBytes(e)}}function ns(n,{mono:e,wall:t}){return Math.max(n.monotonic()-e,n.now()-t)}function ct(n){return n-n/100-2}function gn(n){
return Math.min(n/10,25)}function Qi(n,e,{ttl:t,renew:r}){let o=r?t/10:gn(t);return ct(e.left)-ns(n,e)>o}function Vi({ttl:n,
renew:e,commandTimeout:t}){return Math.max(t,e?n*2/3:n/3)}var vt=class{mono=-1/0;#e=-1/0;#t;constructor(e){this.#t=e}left(){
return Math.min(this.mono-this.#t.monotonic(),this.#e-this.#t.now())}extend({mono:e,wall:t},r){let o=Math.min(e-this.#t.
monotonic(),t-this.#t.now())+r;return o>this.left()&&(this.mono=e+r,this.#e=t+r),o}};var rs=new WeakMap;function Ud(n){let e=rs.get(n);if(e)return e;let t=new Set,r=()=>{for(let s of[...t])s()},o={callbacks:t,
listener:r};return rs.set(n,o),n.addEventListener("abort",r),o}function Ue(n,e){if(!n)return()=>{};if(n.aborted)return e(),
()=>{};let{callbacks:t,listener:r}=Ud(n);return t.add(e),()=>{!t.delete(e)||t.size||(rs.delete(n),n.removeEventListener(
"abort",r))}}var lr=()=>new b("cancelled",{definitive:!0}),At=(n="cancelled")=>new b(n),M=class{cancelled;abandon;cancel(e){this.cancelled??=
{reason:e},this.abandon?.(e)}throwIfCancelled(){if(this.cancelled)throw this.cancelled.reason}};function wn(n,e,t){let r=n.
timer(e,()=>{r=n.timer(0,t)});return{cancel:()=>r.cancel()}}function ee(n,e,t,r){return new Promise((o,s)=>{if(r?.cancelled)
return s(r.cancelled.reason);let i,a=l=>{c(),s(l)},c=()=>{i?.cancel(),r?.abandon===a&&(r.abandon=void 0)};r&&(r.abandon=
a);try{t(e).then(l=>{c(),o(l)},a),r?.cancelled||(i=wn(n,e,()=>a(new O(Te(e)))))}catch(l){a(l)}})}function He(n,e,t,r){return new Promise(
(o,s)=>{if(t.cancelled)return s(t.cancelled.reason);let i=l=>{c.cancel(),s(l)},a=()=>{c.cancel(),t.abandon===i&&(t.abandon=
void 0),o()},c=n.timer(e,a);t.abandon=i,r?.(a)})}var cr=class{wasWoken=!1;#e;sleep(e,t,r){return He(e,t,r,o=>{this.#e=o})}wake(){
this.wasWoken=!0,this.#e?.()}reset(){this.wasWoken=!1,this.#e=void 0}};var Hd={unknown:[1,6,12,24],single:[6,12,24],pool:[1]},je=class{#e;#t;#n=0;#r=!1;constructor(e,t){this.#e=t,this.#t=jd(e)}startRelease(){
this.#r=!1}send(e,t){let{clock:r,cancellation:o,startedAt:s,endsAt:i}=t,a=r.monotonic(),c=Math.max(1,Math.min(this.#e-(a-
s),i-a)),l;return ee(r,c,()=>(l=this.#s(e,t,c),l),o).catch(m=>(this.#i(m,o),this.#o(l,e,t)))}async#o(e,t,r){let{clock:o,
clockOnceOverdue:s=o,cancellation:i,startedAt:a,repeatsInPlace:c}=r,l=e,u=a+this.#c,m=c?r.endsAt:Math.min(r.endsAt,u),d=Math.
min(a+this.#e,m);for(;d<m;){let f=Math.max(d,o.monotonic());if(f>=m||r.onOverdue()==="give up")break;d=Math.min(f+this.#e,
m);let p=h=>(f<u||(this.#r=!0,l=Wd(l,this.#s(t,r,h)),u=f+this.#c),l);try{return await ee(s,d-f,p,i)}catch(h){this.#i(h,i)}}
throw this.#r=!0,new O(Te(Math.max(1,d-a)))}#s(e,{clock:t,endsAt:r,usefulUntil:o=r},s){if(this.#r&&this.#n++,this.#r=!1,
this.#n===0)return e(s);let i=t.monotonic(),a=this.#t==="unknown"?Math.min(this.#c,o-i):0;return e(Math.max(s,a)).then(c=>(t.
monotonic()-i<this.#e&&(this.#n=0),c))}#i(e,t){t?.throwIfCancelled();let{kind:r,isUnanswered:o}=S(e);if(r!=="timeout")throw o&&
(this.#r=!0),e}get#c(){let e=Hd[this.#t];return this.#e*(e[this.#n]??Math.max(...e))}};function jd({transport:n,servers:e}){
if(e)return"pool";let t=n?.connection;return t==="single"||t==="pool"?t:"unknown"}function Wd(n,e){return Promise.race([
e,n.catch(()=>e)])}var T="+",F=".",oe="!",Lt=",",se=16,We=24,bn=8*We,ie=bn-We,Ct=17e11,pe=1e12,_t=3e3,kn=11e3,En=kn+1e3,Nt=.25,Sn=6e4,Pt=200,
Re=2e4,Tn=.5,It=.25,ur=64,qt=1e3,dr="holdfast:flight.",mr=257,fr=2147483647,pr="stored",Dt="ended";var B="fence.7t5:",H="queue.b0v5:",$t="result.qdb:",Ce="shared.nla:",os=[B,H,$t,Ce],lt=({lock:n,record:e})=>[n,e,H+n],Mt=n=>[
...lt(n),Ce+n.lock],hr=({lock:n,record:e})=>[n,e,$t+n];function yr(n){return dr+Yi(n,(e,t)=>(e*mr+t)%fr)}function Yi(n,e){
let t=0;for(let r=0;r<n.length;r++){let o=n.codePointAt(r);if(o<128){t=e(t,o);continue}let s=1;for(o>2047&&(s=2),o>65535&&
(s=3,r++),t=e(t,65408>>s&255|o>>6*s);s-- >0;)t=e(t,128|o>>6*s&63)}return t}function Ge(n,e){return typeof n!="string"||n.
length>e||/\p{Cs}/u.test(n)?!1:n.length*3<=e||Yi(n,t=>t+1)<=e}function gr(n,e){if(!e||!Ge(e,1024)||!Ge(n,1024))return;let t=n+
e;if(!os.some(r=>t.startsWith(r)))return{name:e,lock:t,record:B+t}}var Ft={min:100,max:1e3,factor:1.12,jitter:.5},Gd=5;function wr(n,e,t){let r=Math.min(t.max,t.min*t.factor**(n-1));return ss(
Math.min(t.max,r*(1+t.jitter*(2*e-1))))}function ss(n){return Math.max(Gd,Number(n)||0)}var Bd={ms:1,s:1e3,m:6e4,h:36e5},Kd=[[/^(|ms|msecs?|milliseconds?)$/i,1],[/^(s|secs?|seconds?)$/i,1e3],[/^(m|mins?|minutes?)$/i,
6e4],[/^(h|hrs?|hours?)$/i,36e5],[/^(d|days?)$/i,864e5],[/^(w|weeks?)$/i,7*864e5]];function Xi(n){let[,e,t=""]=/^(\d+|\d*\.\d+) *([a-z]*)$/i.
exec(n.trim())??[],[,r=Number.NaN]=Kd.find(([s])=>t!=="M"&&s.test(t))??[],o=Number((Number(e)*r).toFixed(3));return o===
1/0?Number.NaN:o}function is(n){if(n>864e5&&n%864e5===0)return`${n/864e5}d`;let[e,t]=Object.entries(Bd).reverse().find(([
,r])=>n>=r&&n%r===0)??["ms",1];return`${n/t}${e}`}var as=80;function ls(n){if(typeof n=="string"&&n.length>as)return`${JSON.stringify(`${n.slice(0,as)}\u2026`)} (${n.length}\
 characters)`;if(typeof n=="string")return JSON.stringify(n);if(Object(n)!==n)return String(n).slice(0,as);let e=Object.
prototype.toString.call(n).slice(8,-1);return e==="Object"?"an object":e==="Array"?"an array":`a value of type ${e}`}function he(n,e,t){
throw new w(`${n} must be ${t}, but got ${ls(e)}.`)}function R(n,e,t){he(`"${n}"`,e,t)}function jt(n,e,t,r){let o=t.find(
s=>Object(e)[s]!==void 0);if(o)throw new w(`${n}() does not support "${o}". ${r}`)}function kr(n,e){let t=typeof e=="num\
ber"||typeof e=="string"?Number(e):0;t>0&&t<1e3&&R(n,e,`"${t}s" or "${t}ms" (a bare number below 1000 is ambiguous)`)}function br(n,e,t,r,o,s,i=String){
if(typeof t=="number"&&t>=r&&t<=o)return t;let a=o===1/0?`of at least ${i(r)}, or Infinity`:`from ${i(r)} to ${i(o)}`;R(
n,e,`${s} ${a}`)}var cs=n=>Number.isSafeInteger(n)||n===1/0?n:void 0;function j(n,e,t,r){let o=typeof e=="string"?Xi(e):
e;return br(n,e,cs(o),t,r,'a duration (whole milliseconds, or a string such as "250ms", "30s", "5m", "1h" or "7d")',is)}
function On(n){return kr("ttl",n),j("ttl",n,20,864e5)}function Qd(n){if(typeof n=="function")return n;let e=Be(n,"retry",
Object.keys(Ft)),{min:t=Ft.min}=e,r={...Ft,max:Math.max(Ft.max,t),...e};for(let[o,s]of Object.entries(r)){let i=o==="fac\
tor"?1:o==="max"?t:0;br(`retry.${o}`,s,s,i,o==="jitter"?1:864e5,"a number")}return r}function Vd(n,e){if(typeof(Object(n).
waitUntil??n)!="function"&&R(e,n,"a function, or an object with a waitUntil method"),typeof n=="function"&&Yd(n))throw new w(
"waitUntil cannot be called without its object. Pass the object instead: waitUntil: ctx.");return n}function Yd(n){if(n.
name!=="waitUntil"||!/^waitUntil\(|\[native code]/.test(String(n)))return!1;try{return n(Promise.resolve()),!1}catch(e){
return e instanceof TypeError}}var zi=(n,e)=>(t,r)=>j(r,t,n,e),Ht=(n,e)=>(t,r)=>n(t)?t:R(r,t,e),Ut=Ht(n=>typeof n=="bool\
ean","a boolean"),Ji={ttl:On,wait:zi(0,1/0),maxAttempts:(n,e)=>br(e,n,cs(n),1,1/0,"an integer"),retry:Qd,commandTimeout:zi(
1,864e5),renew:Ut,maxHold:n=>n,minHold(n,e){return typeof n=="string"&&kr(e,n),j(e,n,0,864e5)},fair:Ut,fence:Ut,owner:Ht(
n=>Ge(n,256),"a well-formed string of at most 256 bytes"),signal:Ht(n=>n===null||typeof n.aborted=="boolean"&&typeof n.addEventListener==
"function","an AbortSignal"),waitUntil:Vd,mode:Ht(n=>n==="exclusive"||n==="shared",'"exclusive" or "shared"'),limit:(n,e)=>br(
e,n,cs(n),1,1/0,"an integer"),steal:Ut},Xd={ifAvailable:Ut,skipIfHeld:Ut,prefix:Ht(n=>Ge(n,1024),"a well-formed string o\
f at most 1024 bytes"),clock:n=>n,onEvent:Ht(n=>typeof n=="function","a function")};function Be(n,e,t){let r=Object.entries(
Object(n)),o=!r.length&&Object.prototype.toString.call(n)!=="[object Object]";typeof n=="function"&&R(e,n,"an object (th\
e callback is the last argument of request)"),(Object(n)!==n||o)&&R(e,n,"an object");let s=r.filter(([,i])=>i!==void 0);
for(let[i]of s)if(!t.includes(i))throw new w(`Unknown option ${ls(e==="options"?i:`${e}.${i}`)}. Valid options: ${t.join(
", ")}.`);return Object.fromEntries(s)}var zd={};function Wt(n,e=[]){if(n===void 0)return zd;let t=Be(n,"options",[...Object.
keys(Ji),...e]);for(let r in t){let o=Ji[r]??Xd[r];o&&(t[r]=o(t[r],r))}return t}function Er(n,{renews:e}){let{minHold:t=0,
ttl:r=3e4}=n,o=Math.max(r,t),{mode:s,limit:i=s==="shared"?1/0:1,steal:a=!1}=n;if(i>1&&(a||s==="exclusive"))throw new w(`${a?
"steal: true":'mode: "exclusive"'} allows only one holder. Remove "limit" or "mode".`);let c=j("maxHold",n.maxHold??Math.
max(9e5,o),0,1/0);return c<r&&R("maxHold",n.maxHold,`no shorter than "ttl", so at least ${is(r)}`),{wait:1e4,maxAttempts:1/0,
retry:Ft,renew:e,fence:!0,owner:void 0,waitUntil:void 0,...n,ifAvailable:!!(n.ifAvailable||n.skipIfHeld),ttl:o,minHold:t,
maxHold:c,limit:i,steal:a,commandTimeout:Math.min(n.commandTimeout??5e3,o),recordTtl:o+(c===1/0?864e5:c)+36e5}}function Sr(n,{
retry:e},t){return typeof e=="function"?e(n):wr(n,t.random(),e)}function Zi(n,e){let t=gr(n,e);if(t)return t;let r="stri\
ng of 1 to 1024 bytes";throw(typeof e!="string"||!e)&&he("The lock name",e,`a ${r}, such as "invoice:42"`),Ge(e,1024)||he(
"The lock name",e,`a well-formed ${r}`),new w(`The lock name ${ls(e)} is reserved. With its prefix, it must not start wi\
th ${os.join(" ")}`)}var Jd="eval evalsha set get del pttl pexpire time scan @sortedset",Zd=`${B}* ${H}* ${Ce}* and ${$t}*`,us=`Grant this us\
er ACL permissions for ${Jd}, on this key and on ${Zd}`,Gt="Check that Redis is running and the URL is correct",ea="Use \
Redis 6.2 or later",em="This server does not seem to allow TIME in scripts, so only exclusive locks with fence: false wo\
rk",tm='Run "npx holdfast doctor" to check that this server is compatible',nm='Connect to the primary. After a failover,\
 reconnect the client, which ioredis does with "reconnectOnError"',rm=[{pattern:/temporarily rate-limited/,kind:"capacit\
y",hint:"Send fewer requests, or ask Upstash support to lift the limit",retryable:!0,mayHaveWritten:!0},{pattern:/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
kind:"authentication",hint:"Check the password or token"},{pattern:/^NOPERM.* '(eval|EVAL)/,kind:"no-scripts",hint:us},{
pattern:/^NOPERM/,kind:"permission",hint:us},{pattern:/^(ERR )?(The user executing the script|ACL failure in script)/,kind:"\
permission",hint:us,mayHaveWritten:!0},{pattern:/command is not allowed from script/,kind:"no-time",hint:em,mayHaveWritten:!0},
{pattern:/^WRONGTYPE/,kind:"configuration",hint:'This key holds other data. Use a different lock name or "prefix"'},{pattern:/^OOM/,
kind:"capacity",hint:"Free some memory or raise maxmemory"},{pattern:/^ERR DB capacity/,kind:"capacity",hint:"Delete som\
e keys or upgrade your plan"},{pattern:/^(ERR max .*size|HTTP 413)/,kind:"capacity",hint:"Use a shorter lock name or a s\
maller result"},{pattern:/Too many subrequests/,kind:"capacity",hint:'Decrease "wait", or raise the subrequest limit of \
this Worker'},{pattern:/^ERR max .*requests? limit/,kind:"capacity",hint:"Raise the request quota or poll less often"},{
pattern:/^ERR This database has been suspended/,kind:"capacity",hint:"Raise the budget of this database"},{pattern:/^ERR max .*(clients|connections)/,
kind:"capacity",hint:"Close some connections or raise the connection limit",retryable:!0},{pattern:/^(ERR )?unknown( redis)? command called/i,
kind:"configuration",hint:ea,mayHaveWritten:!0},{pattern:/^(ERR )?unknown command/i,kind:"configuration",hint:ea},{pattern:/^(MOVED|ASK) /,
kind:"configuration",hint:"This is a Redis Cluster, so use a cluster client"},{pattern:/^CROSSSLOT/,kind:"configuration",
hint:"Use a server that assigns keys to slots as Redis Cluster does"},{pattern:/^DENIED/,kind:"configuration",hint:"Set \
a password on the server"},{pattern:/^MISCONF/,kind:"unavailable",hint:"Check the server's disk",retryable:!0},{pattern:/^NOREPLICAS/,
kind:"unavailable",hint:"Check that the replicas are connected",retryable:!0},{pattern:/^READONLY/,kind:"unavailable",hint:nm,
retryable:!0},{pattern:/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,kind:"unavailable",hint:"Try \
again later",retryable:!0},{pattern:/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/,kind:"perm\
anent",hint:tm,mayHaveWritten:!0},{pattern:/^HTTP (30\d|40[457]|410)/,kind:"configuration",hint:"Check the URL",retryable:!0,
mayHaveWritten:!0}],om=/^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|\.*( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;
function Bt(n){return S(n,e=>{let t=e.replace(om,""),r=rm.find(({pattern:c})=>c.test(t));if(!r)return{text:t};let{kind:o,
hint:s,retryable:i=!1,mayHaveWritten:a}=r;return{text:t,known:{kind:o,hint:s,retryable:i,refused:!a}}})}function ta(n){let{
kind:e}=S(n);return e==="no-time"||e==="permission"}function na({kind:n,text:e}){return(n==="unknown"||n==="permanent")&&
e.startsWith("ERR ")}function ra({text:n}){return/^(NOPERM|MOVED|ASK|CLUSTERDOWN) /.test(n)}function oa(n){return/\bTRYAGAIN\b/.
test(S(n).text)}var sm=`${Gt}. If this persists after a failover, reconnect the client, which ioredis does with "socketTimeout"`;function sa(n){
let e=(n.servers??[n]).map(({transport:o})=>o),[t]=e;return e.every(o=>o?.server===t?.server)&&t||{server:"The quorum",advice:"\
Check that its servers are running"}}function Kt(n,{hint:e,kind:t}){if(e)return e;let{server:r,advice:o,sharesProcess:s}=sa(
n);return o??(r?"Try again later":s&&t==="timeout"?sm:Gt)}function ae(n,e){let t=n.redisErrors===!1?S(e):Bt(e);return{...t,
hint:Kt({transport:n},t)}}function W(n,e,t,r){let{kind:o,errors:s}=r,i=s?r.text:Se(r.text),a=Object.assign(new Error(i),
r.marks),c=sa(n).server?.replace(/^The /,"the ")??"Redis",l=o==="timeout"?`: ${c} ${i}`:` on ${c}: ${i}`,u=`Could not ${t}\
 ${JSON.stringify(e)}${l}. ${Kt(n,r)}.`;return new mn(u,{lockName:e,cause:a,errors:s??[a]})}function Ke({emit:n,clock:e},{keys:t,settings:r},{since:o,attempts:s=1,...i}){let a=e.monotonic()-o;n?.({type:"failed",name:t.
name,ms:a,attempts:s,owner:r.owner,...i})}var im=3e4,Tr=class{failure;#e;#t;#n=!1;hasRetried=!1;cause;#r=!1;#o=-1/0;constructor(e,t){this.#e=e,this.#t=t}record(e){
this.#n=!0,this.failure=e,this.cause=e}recordAtEndOfWait(e){this.#n=!0,e.refused?(this.failure=this.#s(e),this.cause=e):
this.failure??=this.#s(e)}#s(e){let{waits:t,settings:r}=this.#t;return t&&r.wait<r.commandTimeout?{...e,hint:`${Kt(this.#e.
store,e)}. "wait" may also be too short for a round trip`}:e}end(){this.#n=this.hasRetried=this.#r=!1,this.cause=void 0}onRetry(e){
if(!this.#n)return;this.hasRetried=!0;let{emit:t,clock:r}=this.#e,o=r.monotonic()-this.#o>=im;t&&o&&this.report(e,{retrying:!0})}report(e,t){
let{clock:r,store:o}=this.#e,{keys:s,calledAt:i}=this.#t,a=this.failure??S("no attempt got a usable response"),c=W(o,s.name,
"acquire lock",a),l=this.#r&&{repeated:!0};return this.#r=!0,this.#o=r.monotonic(),Ke(this.#e,this.#t,{during:"acquire",
error:c,since:i,attempts:e,...t,...l}),c}};var am=1e3,cm="The backend then became unavailable, so the lock may be free by now.",lm="Its key has no expiry, so it ma\
y be application data. Use a different lock name or prefix.",um='Numbers are in milliseconds: write "5s" for 5 seconds.',
dm="This process already holds the lock. Locks are not reentrant: check for a nested or concurrent call.";function ia({clock:n,
holds:e,store:t},{keys:r,settings:o,calledAt:s},{holder:i,attempts:a,outage:c}){let l=Math.round(n.monotonic()-s),u=i.owner||
void 0,m=u?` (held by ${JSON.stringify(u)})`:"",d=[mm(`lock ${JSON.stringify(r.name)}${m}`,o,a,l)];c?.hasRetried&&d.push(
cm),i.neverExpires&&d.push(lm),o.wait>0&&o.wait<100&&d.push(um),fm(e,r.lock)&&d.push(dm);let f=c?.cause&&{cause:W(t,r.name,
"acquire lock",c.cause)};return new it(d.join(" "),{lockName:r.name,waited:l,attempts:a,holder:u,...f})}function mm(n,{wait:e,
maxAttempts:t},r,o){return e===0?`Did not wait for ${n}, because "wait" is 0. Retry once it has been released.`:r<t?`Tim\
ed out after ${o} ms waiting for ${n}. Increase "wait" or retry later.`:`Gave up after ${t} ${t===1?"attempt":"attempts"}\
 waiting for ${n}. Increase "maxAttempts" or retry later.`}function fm(n,e){return n.size>am?!1:[...n].some(t=>t.keys.lock===
e&&t.usable?.())}function ce(n,e){if(!n)return e;let t=()=>{};return hm(n,new Promise(r=>{t=r})),pm(e,t)}async function pm(n,e){try{return await n}finally{
e()}}async function hm(n,e){try{await(typeof n=="function"?n(e):n.waitUntil(e))}catch{}}var ym={min:50,max:5e3,factor:2,jitter:1},aa=50,ca=-1/0;function ye(n,e,t){return new ds(n,e,t).run()}function Qe({store:n,
clock:e},{commandTimeout:t},r,o,s){return ye({store:n,clock:e,name:r,commandTimeout:t},o,s)}function gm(n,e){return e===
"release"&&n.kind==="permanent"?!0:e==="wait"&&n.endsWait?!1:n.retryable}function wm({retryAfter:n=0},e,t,r){return n+Math.
min(wr(e,r,ym),(t-n)/2)}function bm(n,e,t){return e.retryable&&(e.kind==="timeout"||e.kind==="quorum")&&t<aa?n:e}var ds=class{#e;#t;#n;#r;#o;#s;#i;#c;#a=!1;constructor(e,t,r){
this.#e=e,this.#t=t,this.#n=r,this.#r=e.pace??new je(e.store,e.commandTimeout),this.#o=e.began??e.clock.monotonic(),this.#s=
this.#o+e.commandTimeout,this.#i=e.until??this.#s}run(){let e=Math.max(this.#s,this.#i);return this.#u(this.#o,e).catch(
t=>this.#l(S(t)))}#u(e,t){let{cancellation:r,usefulUntil:o,detach:s}=this.#e,i=()=>(this.#f(),"keep waiting");return this.#n(
a=>this.#r.send(a,{clock:this.#p,clockOnceOverdue:s?.background,cancellation:r,startedAt:e,endsAt:t,usefulUntil:o,onOverdue:i}))}async#l(e){
let{store:t,name:r,clock:o,cancellation:s=new M}=this.#e,i=e;try{for(let a=1;this.#d(i);a++){this.#m();let c=wm(i,a,this.#h,
o.random());await He(this.#p,c,s).catch(()=>{});try{return await this.#u(o.monotonic(),this.#i)}catch(l){i=bm(i,S(l),this.#h)}}}finally{
this.#c?.cancel()}throw i.controlFlow??W(t,r,this.#t,i)}#d(e){let{purpose:t,cancellation:r}=this.#e;return e.controlFlow||
!gm(e,t)||r?.cancelled?!1:this.#h>=(e.retryAfter??0)+aa}#m(){let{clock:e,detach:t}=this.#e;t&&(this.#c??=e.timer(Math.max(
0,this.#s-e.monotonic()),()=>this.#f()))}#f(){this.#a||this.#e.detach?.onDetached(),this.#a=!0}get#p(){let{clock:e,detach:t}=this.#e;
return t&&this.#a?t.background:e}get#h(){return this.#i-this.#e.clock.monotonic()}};async function km({background:n,cleanUps:e},t,r,o){let{commandTimeout:s}=t.settings,{name:i}=t.keys,a=new M,c={store:r,clock:n,
name:i,commandTimeout:s,until:o,cancellation:a,pace:t.pace},l=ye(c,"clean up lock",m=>r.release(t,m)),u={until:o+s,settled:()=>l,
end:()=>a.cancel(lr())};e.add(u,n.monotonic());try{await l}finally{e.delete(u)}}async function ge(n,e,t){let{ttl:r,waitUntil:o}=e.
settings,s=n.clock.monotonic(),i=!0,a=u=>{i=!1,Ke(n,e,{during:"clean-up",error:u,since:s})},l=(t??n.store.servers??[n.store]).
map(u=>km(n,e,u,s+r).catch(a));return await ce(o,Promise.all(l)),i}function la(n){return n.mayBeQueued||n.mayBeGranted?!0:n.wasServed||!n.hasSent?!1:n.wasCancelled?!0:n.hasWaitedForHolder&&
n.hasFencing}var Rr=class n{token;isSpent=!1;mayBeGranted=!1;#e;#t;#n;#r;#o;#s=0;#i=0;#c=!1;#a;#u=!1;constructor(e,t,r,o){
let{owner:s,limit:i}=t.settings;this.token=e.tokens.mint(s,r.tag??e.store.tag,i),this.#e=e,this.#t=t,this.#n=r,this.#r=o}get isSpentOnQuorum(){
return this.#o?.()??!1}forNextAttempt(){return this.isSpentOnQuorum&&(this.mayBeGranted&&this.cleanUp(this.#n.leave?.()),
this.isSpent=!0),this.isSpent?new n(this.#e,this.#t,this.#n,this.#r):(this.#o=void 0,this.#s=0,this)}send(e,t){this.#s++;
let r=this.#e.clock.monotonic();this.#i=r;let o=e(t);return o.then(()=>this.#d(r),()=>{}),o}onOverdue(){this.#c=!0,this.
mayBeGranted=!0}onNotGranted({outcome:e,isSpent:t}){t?this.#o=t:e==="spent"&&(this.isSpent=!0)}onInterrupted(){this.#s>0&&
(this.mayBeGranted=!0)}onFailure({refused:e,isReleasing:t,isUnanswered:r}){if(t){this.#o=()=>!0;return}let s=this.#e.clock.
monotonic()-this.#i>=ct(this.#t.settings.commandTimeout);r&&s&&this.onOverdue(),e&&this.#s<=1||(this.mayBeGranted=!0)}cleanUp(e){
if(this.isSpent)return;this.isSpent=!0;let{keys:t,settings:r}=this.#t;this.#a={keys:t,settings:r,token:this.token,address:e,
isInDoubt:this.#c},this.#l(this.#a)}async#l(e){this.#u=!1,this.#r.startRelease();let t=this.#e.store.servers?void 0:this.#r;
this.#u=await ge(this.#e,{...e,pace:t})}#d(e){let{clock:t,closing:r,store:o}=this.#e;if(!this.#a||r||o.servers)return;let s=this.#c||
t.monotonic()-e>this.#t.settings.commandTimeout;(this.#u||!s)&&this.#l(this.#a)}};var ua=10;function da(n,e){let{now:t,attemptBeganAt:r,lastAttemptAt:o,waitEndsAt:s}=n;return t>=s-ua||r>=o?!1:e?.retryAfter&&
!e.isRateLimited?t+e.retryAfter<=o:!0}function ma({now:n,lastAttemptAt:e},t,r){return Math.min(t*(1+r),Math.max(0,e-n))}
function fa(n,e,t){let{now:r,attemptDuration:o,lastAttemptAt:s,holderExpiresAt:i=1/0}=n,a=ss(e)+2*t*o,c=Math.max(i-r,1);
return Math.min(a,c,s-r)}var Or=class{attempts=0;#e;#t;#n;#r;#o;#s=-1/0;constructor({waits:e,began:t,calledAt:r,settings:o},{
mayOverrun:s=!1}){this.#e=o.commandTimeout,this.#t=e?r+o.wait:t+o.commandTimeout,this.#n=s,this.#r=t}get attemptEndsAt(){
return this.#i?Math.max(this.#t,this.#r+this.#e):this.#t}get#i(){return this.#n&&this.attempts<=1}get knowsHolderExpiry(){
return this.#s>this.#r}startAttempt(e){this.attempts++,this.#r=e}onReply(e){this.#o=Math.min(this.#o??1/0,e-this.#r)}onBusy(e,t){
t>=0&&(this.#s=e+t+1)}isCutShort(e){return!this.#i&&e>=this.#t-1}timesAt(e){return{now:e,attemptBeganAt:this.#r,attemptDuration:Math.
min(e-this.#r,this.#e),lastAttemptAt:this.#t-ua-(this.#o??0),waitEndsAt:this.#t,holderExpiresAt:this.knowsHolderExpiry?this.#s:
void 0}}};var Em=4,Ve=class{keys;settings;waits;began;calledAt;pace;#e;#t;#n;#r;#o=new M;#s=new cr;#i;#c;#a=0;#u;#l;constructor(e,t,r,o={}){
this.keys=t,this.settings=r,this.waits=!r.ifAvailable&&r.wait>0,this.began=e.clock.monotonic(),this.calledAt=o.calledAt??
this.began,this.pace=new je(e.store,r.commandTimeout),this.#e=e,this.#t=o,this.#r=new Or(this,o),this.#n=(o.store??e.store).
begin(this),this.#i=new Rr(e,this,this.#n,this.pace)}run(){return this.#e.closing?Promise.reject(Z()):(this.#e.waits.add(
this,this.began),this.#c=this.#d(),this.#c)}async#d(){let{signal:e,ifAvailable:t}=this.settings,r=Ue(e,()=>this.#o.cancel(
e?.reason)),o;try{do if(o=await this.#m(),o?.outcome==="granted"||o?.outcome==="served")return o;while(await this.#S(o))}finally{
r(),this.#e.waits.delete(this),this.#R(o)}o?.isSplitVote&&this.#g(o);let{holder:s}=this;if(!s)throw this.#b().report(this.#a);
if(!t)throw ia(this.#e,this,{holder:s,attempts:this.#a,outage:this.#l})}#m(){return this.#r.startAttempt(this.#e.clock.monotonic()),
this.#i=this.#i.forNextAttempt(),this.#s.reset(),this.#n.attempt(this.#f).then(e=>this.#h(e),e=>this.#E(e))}#f=e=>{let{clock:t,
store:r}=this.#e,o=t.monotonic(),s=this.triesSetFirst&&this.#a===0?2:1,i=a=>(this.#a++,this.#i.send(e,a));return this.pace.
send(i,{clock:t,cancellation:this.#o,startedAt:o,endsAt:Math.min(this.#r.attemptEndsAt,o+Vi(this.settings)),repeatsInPlace:!r.
servers,onOverdue:()=>this.#p(s)})};#p(e){let{maxAttempts:t,commandTimeout:r}=this.settings;if(this.#a+e>t)return"give u\
p";this.#i.onOverdue();let o=this.#b();return o.record(Te(r)),o.onRetry(this.#a),"keep waiting"}#h(e){let t=this.#e.clock.
monotonic();return this.#r.onReply(t),e.outcome==="granted"?this.#w(e):(this.#i.onNotGranted(e),e.outcome==="spent"||e.outcome===
"served"||e.isSplitVote||(this.#y(e),this.#r.onBusy(t,e.left)),e)}#y(e){this.#l?.end(),this.#u||this.#k("waiting"),this.#u=
e}#g(e){this.#y(e);let t=this.#b();t.record({...S("the votes were split, and no caller was seen with a majority"),hint:"\
Check that every server of the quorum is running, or let the call wait for the lock"}),t.report(this.#a)}#w(e){let{clock:t,
store:r}=this.#e;if(e.left=Math.min(e.left,this.settings.ttl),Qi(t,e,this.settings))return this.#k("acquired"),e;let o=r.
transport?.advice??'Increase "ttl" or avoid blocking the event loop';return this.#b().record({...S("the lock expired bef\
ore the response arrived"),hint:o}),this.#i.cleanUp(this.#n.leave?.()),{...e,outcome:"spent"}}#E(e){let{cancelled:t}=this.#o;
if(t)throw this.#i.onInterrupted(),t.reason;let r=S(e);if(this.#i.onFailure(r),r.controlFlow)throw r.controlFlow;let o=this.#e.
clock.monotonic();r.isRateLimited&&this.#r.onReply(o);let s=this.#b();if(this.#r.isCutShort(o)?s.recordAtEndOfWait(r):s.
record(r),!r.retryable||r.endsWait)throw s.report(this.#a)}async#S(e){let{clock:t}=this.#e,r=this.#r.timesAt(t.monotonic()),
o=e?void 0:this.#l?.failure;if(this.#a>=this.settings.maxAttempts)return!1;if(e?.isSplitVote)return this.#T(r,e);if(!this.
waits||!da(r,o))return!1;if(this.#l?.onRetry(this.#a),this.#i.isSpent)return!0;if(o?.retryAfter)return await He(t,ma(r,o.
retryAfter,t.random()),this.#o),!0;let s=this.#i.isSpentOnQuorum?t.random():0,i=e?.pause??Math.min(this.pause(),this.#n.
longestPause??1/0),a=fa(r,i,s);return a>0&&!this.#s.wasWoken&&await this.#s.sleep(t,a,this.#o),!0}async#T({now:e,waitEndsAt:t},{
pause:r=0}){return this.#r.attempts>=Em||e+2*r>=t?!1:(await He(this.#e.clock,r,this.#o),!0)}#R(e){let t=this.#n.leave?.();
if(e?.outcome==="granted")return;let r=t!==void 0&&this.#a>0&&!this.#O();la({mayBeQueued:r,mayBeGranted:this.#i.mayBeGranted,
wasServed:e?.outcome==="served",hasSent:this.#a>0,wasCancelled:this.#o.cancelled!==void 0,hasWaitedForHolder:this.waits&&
this.#u!==void 0,hasFencing:this.settings.fence})&&this.#i.cleanUp(r?t:void 0)}#O(){if(this.#u||this.#i.mayBeGranted)return!1;
let e=this.#l?.failure;return!!(e?.retryAfter||e?.endsWait)}#b(){return this.#l??=new Tr(this.#e,this),this.#l}#k(e){let{
emit:t,clock:r}=this.#e,{owner:o}=this.settings;t?.({type:e,name:this.keys.name,ms:r.monotonic()-this.calledAt,attempts:this.#a,
owner:o})}get holder(){return this.#u??this.#t.holder}get token(){return this.#i.token}get triesSetFirst(){let{fence:e,maxAttempts:t}=this.
settings;return this.#r.attempts===1&&!e&&t>1}get wantsTimeLeft(){return this.waits&&!this.#r.knowsHolderExpiry}pause(){
return Sr(this.#r.attempts,this.settings,this.#e.clock)}wake(){this.#s.wake()}get until(){return this.#r.attemptEndsAt}settled(){
return this.#c??Promise.resolve()}end(){this.#o.cancel(Z())}};function ut(n){let e=Symbol.asyncDispose??Symbol.for("Symbol.asyncDispose");return{[Symbol.asyncDispose]:n,[e]:n}}var Sm={expired:'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',unreachable:"it expired b\
ecause it could not be renewed",deleted:"its key disappeared. Check for eviction, a failover, a DEL or a dropped lock ta\
ble",taken:"it was taken by another caller or force-released","max-hold":'it was held for longer than "maxHold". Increas\
e "maxHold" or call extend()',closed:"close() was called"};function ms(n,e,{result:t,why:r,cause:o}={}){let s=`Lost lock\
 ${JSON.stringify(n)}: ${r??Sm[e]}.`,i=new at(s,{lockName:n,reason:e,...!!o&&{cause:o}});return Object.defineProperty(i,
"result",{value:t,writable:!0,configurable:!0})}function xr({lockName:n,reason:e,cause:t},r){return ms(n,e,{result:r,cause:t})}
function vr(n,e){if(!e.aborted)return n;let t=e.reason,{name:r,message:o}=Object(n);return(r===t.name?o===t.message:r===
"Error"&&o===`${t}`)?t:n}async function pa({clock:n,background:e,store:t,cleanUps:r},o,{requests:s,cancellation:i,pace:a,until:c,onDetached:l,onReply:u}){
let m=n.monotonic(),d={store:t,clock:n,name:o.keys.name,commandTimeout:o.settings.commandTimeout,began:m,until:c,cancellation:i,
detach:l&&{onDetached:l,background:e},purpose:"release",pace:a},f;r.add(o,m);try{f=await s.take(n,()=>(i.abandon?.(At()),
a.startRelease(),ye(d,"release lock",p=>t.release(o,p))))}catch(p){throw o.emit({type:"failed",during:"release",error:p}),
p}finally{r.delete(o)}return u(f)}function ha(n,{isBeforeDeadline:e}){if(n==="forced")return"taken";if(n==="unrecorded")
return"deleted";if(n==="gone"&&!e)return"expired"}var Ar=class{reason="expired";failure;isOn;#e;#t;#n;#r;#o=1/0;#s=0;#i;constructor(e,t,r){let{renew:o,maxHold:s}=e.settings;
this.#e=e,this.#t=t,this.isOn=o,this.#r=this.#n=o?r+s:1/0}start(e,t,r){this.isOn&&(this.#o=e+Math.min(this.#e.ttl,t+r)/3),
this.#a(e,t)}extend(e){this.#r=Math.max(this.#r,e),this.#c()}cancel(){this.#i?.cancel()}#c=()=>this.#a(this.#t.monotonic(),
this.#e.left());#a(e,t){let r=this.#e,o=t-gn(r.ttl);if(this.cancel(),e>=this.#r?r.lose("max-hold"):o<=0&&r.lose(this.reason),
r.hasEnded)return;e>=this.#o&&this.#u(e);let s=Math.min(o,this.#r-e,this.#o-e);this.#i=this.#t.timer(Math.max(1,s),this.#c)}async#u(e){
if(this.#o=1/0,!this.isOn)return;if(e>=this.#n){this.reason="max-hold";return}let t=this.#e,r=++this.#s;try{await t.renew(
o=>this.#d(o,r)),this.#l(r),this.#o=this.#t.monotonic()+t.ttl/3}catch(o){this.reason="unreachable",this.failure=o,t.hasEnded||
t.emit({type:"failed",during:"renew",attempts:r,error:this.failure}),this.#o=e+t.ttl/6}this.#c()}#l(e){this.reason==="un\
reachable"&&(this.reason="expired"),this.failure=void 0,this.#e.left()>0&&this.#e.emit({type:"renewed",attempts:e})}#d(e,t){
this.#e.left()!==0&&(this.#e.onExtendReply(e),this.#l(t))}};var Lr=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,t){let r=this.#t,o=r?ee(e,this.#n*this.#e,()=>r).then(t,t):t();return this.#n++,
this.#t=o,o.then(this.#r,this.#r),o}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var te=class n{keys;settings;token;fence;wasQueued;address;ttl;result;isFreed=!1;onEnd;#e="unconfirmed";#t;#n;#r;#o;#s;#i;#c;#a=new M;#u;#l;#d;#m;constructor(e,t,r,{
token:o,fence:s,wasQueued:i,pace:a}){this.#n=e,this.keys=t,this.settings=r,this.token=o,this.fence=s,this.wasQueued=i,this.
ttl=r.ttl,this.#o=new vt(e.clock),this.#i=a??new je(e.store,r.commandTimeout),this.#c=new Lr(r.commandTimeout),this.#r=e.
clock.monotonic(),this.#s=new Ar(this,e.background,this.#r)}static granted(e,{keys:t,settings:r,token:o,pace:s},i){let a={
token:o,fence:i.fence,wasQueued:!!i.wasQueued,pace:s},c=new n(e,t,r,a);return c.address=i.address,c.prolong(i),c}get isOfQuorum(){
return!!this.#n.store.servers}get hasEnded(){return this.#e!=="held"&&this.#e!=="unconfirmed"}get until(){return this.#o.
mono+(this.#l?this.settings.commandTimeout:0)}left(){let e=this.#o.left();return e<=0&&this.#e==="held"&&this.lose(this.#s.
reason),this.hasEnded?0:Math.max(0,e)}#f(){this.left()}expiresAt(){return Math.floor(this.#n.clock.now()+this.#o.left())}usable(){
return this.left()>0||this.#e==="unconfirmed"&&!this.#n.closing}prolong(e,t=ct(e.left)){let{clock:r,holds:o}=this.#n,s=this.#o.
extend(e,t);if(this.#e!=="unconfirmed")return;if(this.#e="held",s<=0){this.lose(this.#s.reason);return}let i=r.monotonic();
o.add(this,i),this.#s.start(i,s,e.left-t)}renew(e){let t={clock:this.#n.background,commandTimeout:Math.min(this.settings.
commandTimeout,this.ttl/3),until:ca,usefulUntil:this.#o.mono,cancellation:this.#a,pace:this.#i};return this.#p("renew lo\
ck",this.ttl,t,e)}stopRenewing(){this.#s.isOn=!1}refresh(e,t){let{clock:r}=this.#n,{commandTimeout:o}=this.settings;return this.#p(
e,t,{clock:r,commandTimeout:o})}#p(e,t,r,o){return this.#c.take(r.clock,async()=>{if(!this.usable())return!1;let{store:s}=this.#n,
i=await ye({store:s,name:this.keys.name,...r},e,a=>s.extend(this,t,a,o));return this.onExtendReply(i),this.left()>0})}onExtendReply(e){
if(!this.usable())return;let{outcome:t}=e;t==="held"?this.prolong(e):t==="forced"?this.lose("taken"):this.#e==="unconfir\
med"?this.lose("expired"):this.lose(t==="busy"?"taken":"deleted")}async extend(e){if(this.#n.store.check?.({ttl:e}),!await this.
refresh("extend lock",e))throw this.lossError();if(this.ttl=Math.max(this.ttl,e),this.#s.extend(this.#o.mono),!this.left())
throw this.lossError();return this.expiresAt()}lose(e){if(this.hasEnded)return;let t=this.#w(e);this.#t=t,this.#h("lost");
try{this.#u?.abort(t)}catch{}this.emit({type:"lost",reason:e,error:t})}handOver(){this.#h("handed over")}#h(e){this.hasEnded||
(this.#e=e),this.#s.cancel(),e!=="released"&&this.#a.cancel(At(e)),this.#n.holds.delete(this),this.onEnd?.(),this.#m?.()}settled(){
return this.#l?this.#l:new Promise(e=>{this.#m=e})}end(){return this.#l?this.#a.cancel(lr()):(this.lose("closed"),this.releaseQuietly(
this.#n.clock.monotonic()+this.settings.commandTimeout))}keepFor(){let{minHold:e}=this.settings;return e===0?0:Math.max(
0,Math.ceil(e-(this.#n.clock.monotonic()-this.#r)))}release(e,t){return this.#l??=this.#y(e,t),this.#l}#y(e,t){let r=this.
left()>0;return this.#e==="handed over"||this.#t?.reason==="deleted"||this.#t?.reason==="taken"?Promise.resolve(!1):(this.#h(
"released"),this.#t&&(this.#a=new M),pa(this.#n,this,{requests:this.#c,cancellation:this.#a,pace:this.#i,until:e??(Number.
isFinite(this.#o.mono)?this.#o.mono:void 0),onDetached:t,onReply:o=>this.#g(ha(o,{isBeforeDeadline:r&&this.#o.left()>0}))}))}#g(e){
return e?this.#t||(this.#d=this.#w(e),this.emit({type:"lost",reason:e,error:this.#d})):(this.isFreed=!0,this.emit({type:"\
released"})),this.isFreed}releaseQuietly(e){return this.#f(),new Promise(t=>{let r=()=>t(this.#t??this.#d),o=()=>{ce(this.
settings.waitUntil,s),r()},s=this.release(e,o).then(r,r)})}signal(){return this.#f(),this.#u??=new AbortController,this.#t&&
this.#u.abort(this.#t),this.#u.signal}lossError(){return this.hasEnded?this.#t??this.#w("deleted",`it was already ${this.#e}`):
this.#w("closed")}#w(e,t){let r=e==="closed"||e==="max-hold";return ms(this.keys.name,e,{why:t,cause:!r&&this.#s.failure})}emit(e){
let{emit:t,clock:r}=this.#n,{name:o}=this.keys;t?.({name:o,ms:r.monotonic()-this.#r,attempts:1,owner:$(this.token),...e})}};var X=Symbol.for(`holdfast.lease.${Le}`),Cr=n=>Object(n)[X]?.();var ya=({token:n})=>J(n)>1?"shared":"exclusive",fs={remaining:n=>n.left(),extend:async(n,e)=>n.extend(e===void 0?n.ttl:On(
e)),verify:n=>n.refresh("verify lock"),release:n=>n.release(),...ut(async n=>{await n.releaseQuietly()}),handOver(n){if(!(n instanceof
te))throw new w("A multi-key lease cannot be handed over.");if(!n.usable())throw n.lossError();n.handOver();let{keys:e,token:t,
fence:r,ttl:o,wasQueued:s,settings:i}=n;return{name:e.name,token:t,fence:r,ttl:o,minHold:n.keepFor(),fair:s||!!i.fair}},
toJSON:n=>({name:n.keys.name,owner:$(n.token),mode:ya(n),expiresAt:n.expiresAt()})},Tm=Reflect.ownKeys(fs).map(n=>({name:n,
method:fs[n]})),Rm=Symbol.for("nodejs.util.inspect.custom"),ps=class{constructor(e){Object.defineProperty(this,X,{value:()=>e});
for(let{name:t,method:r}of Tm)Object.defineProperty(this,t,{value:(...s)=>r(e,...s),writable:!0,configurable:!0})}[Rm](){
return this[X]?fs.toJSON(this[X]()):{}}get name(){return this[X]().keys.name}get names(){let{names:e,keys:t}=this[X]();return e??
[t.name]}get token(){return this[X]().token}get owner(){return $(this[X]().token)}get mode(){return ya(this[X]())}get fence(){
let{fence:e,keys:t}=this[X]();if(e)return e;throw new w("This lease has no fencing token because it was acquired with fe\
nce: false.",{lockName:t.name})}get expiresAt(){return this[X]().expiresAt()}get held(){return this[X]().left()>0}get signal(){
return this[X]().signal()}};function dt(n){return new ps(n)}function ga(n,e,t){Wt(e);let o=(typeof n.ttl=="number"?`${n.ttl}ms`:n.ttl)??e?.ttl;return{...e,ttl:o,maxHold:Om(e?.maxHold??
t.maxHold,o),minHold:n.minHold??e?.minHold,fair:n.fair||e?.fair}}function Om(n,e){return n==null||e===void 0?n:Math.max(
j("maxHold",n,0,1/0),On(e))}function wa({token:n,fence:e,fair:t}){if(typeof n!="string"&&R("token",n,"the token of a lea\
se"),!ts(n))throw new w("The token was not created by holdfast. Pass the object that handOver() returned.");return e===void 0||
Number.isSafeInteger(e)&&e>0||R("fence",e,"a positive integer"),{token:n,fence:e,wasQueued:!!t}}async function hs(n,e,t){let r=e.monotonic()+t;for(let o=t;n.size&&o>0;o=r-e.monotonic())await ee(e,o,()=>Promise.allSettled(
[...n].map(i=>i.settled()))).catch(()=>{})}async function ys(n){await Promise.all([...n].map(e=>e.end()))}async function ba({
store:n,clock:e,waits:t,holds:r,cleanUps:o},s,i){await ys(t),await hs(t,e,i),n.close?.(),await hs(r,e,s),await ys(r),await hs(
o,e,i),await ys(o)}var xm=250,_r="force-release lock",vm=2**32;function Am(n,e,t){if(typeof e=="number"&&e<vm)return!0;if(typeof t!="object"||
t===null)return!1;if(typeof e!="object")return Symbol.iterator in t;let r=t;return typeof r.get=="function"&&r.get(e)===
n}function Sa(n,e,t){if(e===void 0||Am(n,e,t))return;let{owner:r,fence:o}=Be(e,"holder",["owner","fence"]);return(o===void 0?
typeof r=="string"&&r!=="":Number.isSafeInteger(o))||R("holder",e,'an object with a non-empty "owner" or an integer "fen\
ce"'),{owner:r,fence:o}}async function Ta(n,e,t,r){if(!r)return Ea(n,e,t);let{store:o}=n,{owner:s,fence:i}=r,a=i!==void 0,
c=l=>o.query({keys:t,settings:e},l,a);if(s!==void 0){let l=await Qe(n,e,t.name,_r,c),u=l.holders?.filter(([m])=>$(m)===s);
if(u?.length&&ka(l,i)){for(let[m]of u)await Qe(n,e,t.name,_r,d=>o.release({keys:t,settings:e,token:m,isForced:!0},d));return!0}}
return Ea(n,e,t,async l=>{let u=await c(l);return Lm(u,s)&&ka(u,i)})}function Lm(n,e){return e===void 0?n.outcome==="hel\
d"||!!n.holders?.length:n.outcome==="held"&&n.owner===e}function ka(n,e){if(e===void 0)return!0;if(n.disputedFences?.includes(
e))throw new O({kind:"quorum",text:"the servers disagree about the fencing token",hint:'Check that all of them are runni\
ng, or identify the holder by its "owner" alone',refused:!1,retryable:!0});return n.fence===e}function Cm(n){if(S(n).isBlocked)
return"blocked";throw n}async function Ea(n,e,t,r){let{store:o,tokens:s}=n,i={...e,fence:!0},a={keys:t,settings:i,token:s.
mint(i.owner,o.tag)};try{let c=await _m(n,a,r);return c&&await Qe(n,i,t.name,_r,l=>o.release(a,l)),c}catch(c){throw n.closing||
ge(n,a),c}}async function _m(n,e,t){let{store:r,clock:o}=n,{settings:s}=e,{name:i}=e.keys,a=o.monotonic();for(let c=1;;c++){
let l=await Qe(n,s,i,_r,m=>r.force(e,m,t).catch(Cm));if(l==="blocked"){if(await He(o,xm,new M),n.closing)throw Z();a=o.monotonic();
continue}if(l!=="busy")return l==="granted";let u=Math.round(o.monotonic()-a);if(n.closing||u>=s.commandTimeout){let m=`\
Timed out after ${u} ms force-releasing lock ${JSON.stringify(i)} because its holder kept changing. Stop its callers fir\
st.`;throw new it(m,{lockName:i,waited:u,attempts:c})}}}var Nm=16;async function gs(n,e,t){let{name:r}=t,o=await Qe(n,e,r,"query lock",y=>n.store.query({keys:t,settings:e},y)),
{outcome:s,left:i,owner:a,fence:c,waiters:l,holders:u=[]}=o,m=i<0?1/0:i,d=s==="free"?0:m,f=u.map(([y,g])=>({owner:$(y),fence:c,
remaining:g,mode:"shared"}));s==="held"&&f.push({owner:a||void 0,fence:c,remaining:d});let p=f.length>0,h={name:r,held:p,
kept:!p&&s!=="free",holders:f,remaining:d};return(l||e.fair&&l!==void 0)&&(h.waiting=l),h}async function*Ra(n,e,t){let r=new Set,
o=a=>Qe(n,e,t,"list locks with prefix",c=>c(a)),s=[];async function i(){let a=s.splice(0).map(c=>gs(n,e,c));return await Promise.
allSettled(a),(await Promise.all(a)).filter(({remaining:c})=>c)}for await(let a of n.store.scan(t,o)){let c=gr(t,a.slice(
t.length));!c||r.has(a)||(r.add(a),s.push(c),s.length===Nm&&(yield*await i()))}yield*await i()}var Qt=class{size=0;#e;#t;add(e,t){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=t-6e4&&
this.#n(o)}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.size++}delete(e){
let{list:t,before:r,after:o}=e;t===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=e.after=void 0,this.
size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function Nr({length:n},e){return n<3?e:Object.defineProperties(e,{length:{value:n},constructor:{value:Function,writable:!0,
configurable:!0}})}async function Vt({clock:n,waits:e,closing:t},r,o,s){if(t)throw Z();if(r?.aborted)throw r.reason;let i=new M,a,c={until:o,
settled:async()=>a,end:()=>i.cancel(Z())},l=Ue(r,()=>i.cancel(r?.reason));e.add(c,n.monotonic());try{a=s(i);let u=await a;
return i.throwIfCancelled(),u}catch(u){throw i.throwIfCancelled(),u}finally{l(),e.delete(c)}}var Pr=n=>n>1e15;function ne(n){return{mono:n.monotonic(),wall:n.now()}}var Pm=/^(0|[1-9]\d{0,15})$/;function Ir(n){let e=typeof n=="stri\
ng"&&Pm.test(n)?Number(n):n;if(!(typeof e!="number"||!Number.isSafeInteger(e)))return e>=0?e:void 0}var xa=n=>typeof n==
"string"&&n[0]==="=";function Im(n){let e=Ir(n)??0;return e===1?["freed",-1,"","="]:Pr(e)?["granted",Number.MAX_SAFE_INTEGER,
e,"="]:n}function va(n,{outcomes:e,texts:t,counted:r,timed:o},{mono:s,wall:i}){let a=Array.isArray(n)?n:Im(n);if(!Array.
isArray(a)||!e.includes(a[0]))throw K(n);let c=a[0],l=t?.[c]??"owner",u=r?.includes(c),m=qm(a,u?5:4);if(!m)throw K(l==="\
result"?[c]:n);let d={outcome:c,left:m.left,fence:m.fence,owner:void 0,mono:s,wall:i};return d[l]=m.text,u&&(d.waiters=m.
waiters),c===o?{...d,fence:void 0,serverTime:m.fence}:d}function qm(n,e){let[,t,r,o,s=0]=n;if(n.length!==e||!xa(o))return;
let i=t===-1||t==="-1"?-1:Ir(t);if(i===void 0)return;let a=Ir(r);if(r!==""&&!a)return;let c=Ir(s);if(c!==void 0)return{left:i,
fence:a,text:o.slice(1),waiters:c}}function ws(n){if(!Array.isArray(n)||!n.every(xa))throw K(n);return n.map(e=>e.slice(
1))}function K(n){return new Error(`unexpected response: ${hn(`${JSON.stringify(n)}`).slice(0,80)}`)}var qr=class{names;keys;settings;#e;#t;#n;#r;#o;#s;constructor(e,t,r){this.names=t.map(({name:o})=>o),this.#e=e,this.#t=
r;for(let o of r)o.onEnd=()=>this.#i(o);this.#n=r.find(o=>o.keys===t[0]),this.keys=this.#n.keys,this.settings=this.#n.settings}#i(e){
if(this.#r)return;this.#r=e;for(let o of this.#t)o.stopRenewing();let t=ne(this.#e),r=new vt(this.#e);r.extend(t,this.expiresAt()-
t.wall),this.#o=r}get token(){return this.#n.token}get fence(){return this.#n.fence}get ttl(){return this.#n.ttl}get isFreed(){
return this.#t.every(e=>e.isFreed)}left(){return this.#t.reduce((e,t)=>Math.min(e,t.left()),1/0)}expiresAt(){return this.#o?
Math.floor(this.#e.now()+this.#o.left()):this.#t.reduce((e,t)=>Math.min(e,t.expiresAt()),1/0)}async#c(e){let t=this.#t.map(
e);return await Promise.allSettled(t),Promise.all(t)}async refresh(e,t){return(await this.#c(o=>o.refresh(e,t))).every(Boolean)&&
this.left()>0}async extend(e){if(!this.left())throw this.lossError();if(await this.#c(t=>t.extend(e)).catch(t=>{throw this.#r?
this.lossError():t}),!this.left())throw this.lossError();return this.expiresAt()}async release(){return(await this.#c(t=>t.
release())).every(Boolean)}async releaseQuietly(){let e=await this.#c(t=>t.releaseQuietly());return e[this.#t.indexOf(this.#r)]??
e.find(Boolean)}lossError(){return(this.#r??this.#n).lossError()}signal(){if(this.#s)return this.#s.signal;let e=new AbortController;
this.#s=e;for(let t of new Set([this.#r??this.#n,...this.#t])){let r=t.signal(),o=()=>e.abort(r.reason);r.aborted?o():r.
addEventListener("abort",o)}return e.signal}};async function Aa(n,e,t,r){let{commandTimeout:o,maxAttempts:s,signal:i}=t,a=e.reduce((f,p)=>Math.max(f,p.fence),0),c=n.clock.
monotonic(),l=Math.min(r-c,s*o),u=c+Math.max(l,o),m=await Vt(n,i,u,f=>Dm(n,e,a,u,f));for(let[f,p]of e.entries())p.onExtendReply(
m[f]),p.left()<=gn(t.ttl)&&p.lose("expired");let d=e.find(f=>f.hasEnded);return d?{loss:d.lossError()}:{holds:e.map(f=>$m(
n,f,t,a))}}function Dm({store:n,clock:e},t,r,o,s){let i=n,a=t.map(u=>({hold:u,cancellation:new M})),c=()=>{let u=At();for(let{
cancellation:m}of a)m.cancel(u)};s.abandon=c;let l=a.map(({hold:u,cancellation:m})=>{let{commandTimeout:d}=u.settings,f={
store:n,clock:e,name:u.keys.name,commandTimeout:d,until:o,cancellation:m,purpose:"wait"};return ye(f,"acquire lock",p=>i.
join(u,r,p))});return Promise.all(l).finally(c)}function $m(n,e,t,r){let o=e.left();e.handOver();let s={token:e.token,fence:t.
fence?r:void 0,wasQueued:e.wasQueued},i=new te(n,e.keys,t,s);return i.prolong({...ne(n.clock),left:t.ttl},o),i}var Mm=(n,e)=>n.lock<e.lock?-1:1,Fm=500,Dr=class{#e;#t;#n;#r;#o;#s=[];#i=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=
r,this.#r=e.clock.monotonic(),this.#o=this.#r+(r.ifAvailable?0:r.wait)}async run(){let{clock:e}=this.#e;try{for(;await this.#c();){
let t=await Aa(this.#e,this.#s,this.#n,this.#o);if("holds"in t)return new qr(e,this.#t,t.holds);if(await this.#u(this.#o-
e.monotonic()),e.monotonic()>=this.#o)throw t.loss}await this.#u(this.#n.commandTimeout);return}catch(t){throw Ee(t,"TIM\
EOUT")?await this.#u(Fm).catch(()=>{}):this.#a(),t}}async#c(){let e={...this.#n,minHold:0,maxHold:1/0,fence:!0,renew:!0};
for(let t of[...this.#t].sort(Mm)){let r={calledAt:this.#r,mayOverrun:this.#i},o=new Ve(this.#e,t,e,r),s=await o.run();if(!s)
return!1;this.#s.push(te.granted(this.#e,o,s)),this.#i=!0}return!0}#a(){let e=this.#s.splice(0).map(t=>t.releaseQuietly());
return ce(this.#n.waitUntil,Promise.all(e))}async#u(e){let{clock:t}=this.#e,r=this.#a();e<=0||await Vt(this.#e,this.#n.signal,
t.monotonic()+e,o=>ee(t,e,()=>r,o).catch(()=>{}))}};var La=(n,e)=>`${n} =${e}`,Ca=n=>`${n} !`,_a=n=>`${n} `;function xn(n=""){let[e,t="",r=""]=/^([1-9]\d*) ([=!])/.exec(n)??
[];if(e)return{fence:t,kind:r,text:r==="="?n.slice(e.length):""}}var $r="match('^([1-9]%d*) ([=!])')",bs=(n="")=>Number.
parseInt(n,10)||0,ks="match('^%d+')";var I=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${Ae}

local function ms(number) return ('%.0f'):format(number) end

local function reply(outcome, left, fence, value)
  local holder_id, label
  if value then holder_id, label = value:${Hi} end
  return { outcome, left or -1, fence or '', '=' .. (holder_id and #holder_id == ${23} and label or '') }
end

-- Returns the lock's last fencing token, the record's items, and the mark of this token ID if it has one.
local function read_record(token_id)
  local last_fence, items = (call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = items:find(token_id, 1, true)
  return last_fence, items, at and items:sub(at - 1, at - 1)
end

-- Returns the next fencing token, which is at least the server time in microseconds, and how many ms it is ahead of it.\

local function next_fence(last_fence, time)
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last_fence) or 0) + 1, now)
  assert(fence < ${Number.MAX_SAFE_INTEGER+1}, 'the last fence of this name is too large')
  return ('%.0f'):format(fence), math.ceil((fence - now) / 1000)
end

-- Records a new last grant, which makes the previous one spent. The last two arguments come from next_fence.
local function record_grant(granted_id, items, record_ttl, fence, ahead)
  if items:sub(1, 1) == '${T}' then items = '${F}' .. items:sub(2) end
  call('SET', record, fence .. '${T}' .. granted_id .. items:sub(1, ${ie}), 'PX', ms(ahead + record_ttl))
  return fence
end

-- Sets a key for the holder. If Redis is out of memory, PEXPIRE still works and lets the script's later writes through.\

local function write(key, value, ttl)
  if not pcall(call, 'SET', key, value, 'PX', ttl) then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,vn=`
if not held or held == token or held == '${"?"}' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end

  -- A token that is in the record keeps its fencing token while it has the lock, and is spent afterwards.
  if record_ttl ~= '' then
    local last_fence, items, mark = read_record(id)
    if not mark then
      fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
    elseif held and mark == '${T}' then
      fence = last_fence
    else
      return reply('spent')
    end
  end

  -- Acquire a free lock, or confirm a reservation.
  if not held then
    call('SET', lock, token, 'PX', ttl)
  elseif held ~= token then
    write(lock, token, ttl)
  end
  return reply('granted', left, fence)
end
`,Es=`${vn}
return reply(held:${rr} and 'relayed' or 'busy', wants_time_left == '1' and call('PTTL', lock), '', held)`,Ss=`
local token, ttl, record_ttl, wants_time_left = unpack(ARGV)
${I}
-- A wait's first request usually finds the lock free, so SET NX saves a billed command. Polls and tries usually do not.\

local is_set = false
if wants_time_left == '1' and record_ttl ~= '' then
  local ok, status = pcall(call, 'SET', lock, token, 'NX', 'PX', ttl)
  is_set = ok and status
end

if is_set then
  local ok, fence = pcall(function()
    local last_fence, items, mark = read_record(id)
    if mark then return nil end
    return record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end)
  if ok and fence then return reply('granted', ttl, fence) end

  -- The token is spent or a command failed. Undo the SET, and let the general path report it.
  call('DEL', lock)
end

local held = call('GET', lock)
`,Na=`${Ss}${Es}`,Pa=`
-- Before Redis 7, GT is an error.
if not pcall(call, 'PEXPIRE', lock, ttl, 'GT') then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,Mr=`
local token, ttl = unpack(ARGV)
${I}
local held = call('GET', lock)
if held == token or held == '${"?"}' .. token then
  if ttl ~= '' then ${Pa} end

  -- Confirm a reservation, because clients of key format 1 start work without doing so. This write may fail in
  -- verify() if Redis is out of memory.
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end

-- The token has lost the lock, so report how.
local mark = record and select(3, read_record(id))
if mark == '${oe}' then return reply('forced', -1, '', held) end
if held and held ~= '${"."}' .. token then return reply('busy', -1, '', held) end
return reply('gone', -1, '', held)`,Ia=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${I}
if call('GET', lock) ~= token then return reply('gone') end
${Pa}
local last_fence, items = read_record(id)
if (tonumber(last_fence) or 0) < tonumber(fence) then
  call('SET', record, fence .. items, 'PX', ms(math.max(call('PTTL', record), tonumber(record_ttl))))
end
return reply('held', ttl)`,Ts=`local held, kept = call('GET', lock), '${"."}' .. token
if held == token or held == '${"?"}' .. token then
  if keep_for == '0' then call('DEL', lock) else write(lock, kept, keep_for) end
  return reply('freed')
end

-- A duplicate of a release with minHold.
if held == kept then return reply('freed') end

-- The token does not hold the lock, and the record may say why.
local last_fence, items, mark = read_record(id)
if mark == '${oe}' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone') end

-- Record the token as spent. The item of the last grant stays first.
local split = items:sub(1, 1) == '${T}' and ${We} or 0
local older = items:sub(split + 1, split + ${ie-We})
local text = (last_fence == '' and 0 or last_fence) .. items:sub(1, split) .. '${F}' .. id .. older
write(record, text, ms(math.max(call('PTTL', record), tonumber(record_ttl))))

-- A full record may have evicted the token.
return reply(#items < ${bn} and 'unrecorded' or 'gone')`,An=`
local token, keep_for, record_ttl = unpack(ARGV)
${I}
${Ts}`,Ln=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  -- Without the function, Redis 6.2 starts its error with "=[C]: -1:", which the client does not recognize.
  local ok, reason = pcall(function() redis.call('SET', KEYS[#KEYS], result, 'PX', result_ttl) end)
  if not ok then
    redis.call('DEL', KEYS[#KEYS])
    return { 'refused', -1, '', '=' .. (reason.err or reason) }
  end
end
`,Rs=`
local function notify_flight(successor)
  if not held:${Rt} then return end

  local stored = KEYS[4] and ARGV[#ARGV]:${$r}
  if not stored and successor and successor:${Rt} then return end

  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * ${mr} + KEYS[1]:byte(at)) % ${fr} end
  redis.pcall('PUBLISH', ('${dr}%d'):format(hash), stored and '${pr}' or '${Dt}')
end
`,qa=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${I}
local held = call('GET', lock)
local last_fence, items = read_record(id)
if held == token then return reply('granted', call('PTTL', lock), last_fence) end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end

write(lock, token, ttl)
${Rs}
notify_flight()

-- Move the old holder to the front of the record. If only minHold kept its lock, it was not forced out.
local marker, old_id = held:${Ui}
if old_id and #old_id == ${23} then
  local at = items:find(old_id, 1, true)
  if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end
  local mark = marker == '${"."}' and '${F}' or '${oe}'
  items = mark .. old_id .. items:gsub('%${T}', '${F}', 1)
end

local fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
return reply('granted', ttl, fence)`,Da=`
local wants_value, token = ARGV[1], ''
${I}
local held = call('GET', lock)

local function describe_lock()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:sub(1, 1) == '${"."}' then return reply('kept', left) end

  local fence = held:${or}
  if fence then return reply('shared', left, fence) end

  local holder_id = held:gsub('^%${"?"}', ''):${Ae}
  local last_fence, _, mark = read_record(holder_id)
  return reply('held', left, #holder_id == ${23} and mark == '${T}' and last_fence, held)
end

local response = describe_lock()
if KEYS[3] then response[5] = call('ZCOUNT', KEYS[3], '0', '${pe}') end
return response`,_e=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '100', 'TYPE', 'string')
local response = { '=' .. page[1] }
for i, key in ipairs(page[2]) do response[i + 1] = '=' .. key end
return response`;var Um=["nextToken","nextTtl","forced","wantsFence"],z={acquire:{kind:"acquire",args:["token","ttl","recordTtl","wantsTi\
meLeft"],outcomes:["granted","busy","relayed","spent"]},extend:{kind:"extend",args:["token","ttl"],outcomes:["held","gon\
e","forced","busy"]},release:{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["freed","gone","forced","unr\
ecorded"]},force:{kind:"force",args:["token","ttl","recordTtl","expected"],outcomes:["granted","busy","gone"]},query:{kind:"\
query",args:["wantsValue"],outcomes:["held","shared","kept","free"]},scan:{kind:"list",args:["cursor","pattern"],outcomes:[]},
join:{kind:"acquire",args:["token","ttl","recordTtl","fence"],outcomes:["held","gone"]},"queue-acquire":{kind:"acquire",
args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","spent","busy","waiting","watc\
h","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"queue-release":{kind:"release",args:["token",
"keepFor","recordTtl","address","nextToken","nextTtl"],outcomes:["freed","granted","gone","forced","unrecorded"]},"share\
d-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["granted","sp\
ent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"shared-extend":{kind:"\
extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},"shared-release":{kind:"release",args:["token","k\
eepFor","recordTtl","address","forced"],outcomes:["freed","gone","forced","unrecorded"]},"shared-query":{kind:"query",args:[
"unused"],outcomes:[]},"quorum-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","wantsUptime"],outcomes:[
"granted","busy","spent"],texts:{granted:"run",busy:"value"}},"quorum-extend":{kind:"extend",args:["token","ttl"],outcomes:[
"held","gone","forced","busy"],timed:"gone"},"quorum-repair":{kind:"acquire",args:["token","ttl","recordTtl","fence","de\
adline"],outcomes:["held","gone"]},"quorum-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:["free\
d","gone","forced","unrecorded"]},"quorum-query":{kind:"query",args:["unused"],outcomes:["held","free"],texts:{held:"val\
ue"}},"flight-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","failuresAfter","resultsAfter"],outcomes:[
"granted","busy","relayed","flying","spent","kept","failed"],texts:{kept:"result"}},"flight-query":{kind:"acquire",args:[
"wantsFence"],outcomes:["kept","failed","free"],texts:{kept:"result"}},"flight-store":{kind:"release",args:["token","res\
ultTtl","result"],outcomes:["held","gone"]},"result-release":{kind:"release",args:["token","keepFor","recordTtl"],outcomes:[
"freed","gone","forced","unrecorded","refused"],texts:{refused:"reason"}},"result-queue-release":{kind:"release",args:["\
token","keepFor","recordTtl","address"],outcomes:["freed","granted","gone","forced","unrecorded","refused"],texts:{refused:"\
reason"}}};function q(n,e){let t=z[n].args,r={};for(let[o,s]of t.entries())r[s]=e[o]??"";return r}function Ye(n,e){let t=z[n].
args,r=t.map(s=>Hm(e[s])),o=s=>r[s]===""&&Um.includes(t[s]);for(;o(r.length-1);)r.pop();return r}function Hm(n){return n===
void 0||n===!1?"":n===!0?"1":`${n}`}function $a(n,{resultTtl:e,result:t}){return[...n,`${e}`,t]}function Ma(n){let[e="",
t=""]=n.slice(-2);return{releaseList:n.slice(0,-2),resultTtl:e,result:t}}var jm=z["result-queue-release"],Fa=n=>n<1/0?n:void 0,Xe=class{transport;clock;#e;#t=e=>{throw new O(ae(this.transport,e))};constructor(e,t,r){
this.transport=e,this.clock=t,this.#e=r}script(e,t,r,o,{replies:s=z[t],onLate:i}={}){let a=typeof o=="function"?()=>Ye(t,
o()):Ye(t,o);return this.run(e,this.#e[t],s,r,a,i)}run(e,t,r,o,s,i){let a=({reply:u,sentAt:m})=>va(u,r,m),c;return e(u=>{
let m=typeof s=="function"?s():s;return c=this.#n(()=>this.transport.eval(t,o,m,Fa(u))),c}).then(a,u=>{let m=ae(this.transport,
u);throw i&&m.kind==="timeout"&&c.then(a).then(i,()=>{}),new O(m)})}#n(e){let t=ne(this.clock);return e().then(r=>({reply:r,
sentAt:t}))}list(e,t,r,o){let s=this.#e[t],i=Ye(t,o);return e(a=>this.transport.eval(s,r,i,Fa(a))).then(ws,this.#t)}set({
keys:e,token:t,settings:r},o){let s={nx:!0,px:r.ttl};return o(a=>this.#n(()=>this.transport.set(e.lock,t,s,a))).then(({reply:a,
sentAt:{mono:c,wall:l}})=>{if(a!==null){if(a!=="OK")throw K(a);return{outcome:"granted",left:r.ttl,fence:void 0,mono:c,wall:l}}},
this.#t)}async acquire({keys:e,token:t,settings:r},{fence:o,wantsTimeLeft:s},i){let a={token:t,ttl:r.ttl,recordTtl:o?r.recordTtl:
void 0,wantsTimeLeft:s},c=await this.script(i,"acquire",[e.lock,e.record],a);if(c.outcome==="granted"&&o!==!!c.fence)throw K(
[c.outcome]);return c}release(e,t,r,o,s){let i=this.#e[e],a=Ye(e,o),c=l=>{if(!l)return this.run(s,i,z[e],r,a);let{value:u,
ttl:m}=l,d=[...r,$t+t.keys.lock],f=$a(a,{resultTtl:m,result:u});return this.run(s,Ln+i,jm,d,f).then(p=>{if(p.outcome==="\
refused")throw new b(`${p.reason}`,{definitive:!0});return p}).catch(async p=>{let h=sr(ae(this.transport,p),u),{failure:y}=h;
if(!y.refused||y.retryable)throw h;let g=await c(l.instead);return l.refused?.(y),g})};return c(t.result?.())}async*scan(e,t){
let r=`${e.replace(/[\\*?[\]^-]/g,"\\$&")}*`;for(let o of this.transport.nodes?.()??[this.transport]){let s="0";do{let i=Ye(
"scan",{cursor:s,pattern:r}),a=await t(()=>Wm(o,e,i).catch(this.#t));s=a.shift(),yield*a}while(s!=="0")}}};function Wm(n,e,t){
return n.connection==="single"?Gm(n,e,t):Bm(n,e,t)}async function Gm(n,e,t){try{return Fr(await n.eval(_e,[e],t))}catch(r){
if(!ra(ae(n,r)))throw r;return Fr(await n.eval(_e,[],t))}}async function Bm(n,e,t){try{return Fr(await n.eval(_e,[],t))}catch(r){
if(!na(ae(n,r)))throw r;return n.eval(_e,[e],t).then(Fr,()=>{throw r})}}function Fr(n){let e=ws(n);if(!e.length)throw K(
n);return e}var Ua=`
local stored = redis.call('GET', KEYS[3]) or ''
local fence, kind = stored:${$r}
`,Ha=`
local function read_last_fence()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+') or 0)
  if known > 0 then return ('%.0f'):format(known) end

  local time = redis.call('TIME')
  return ('%.0f'):format(time[1] * 1000000 + time[2])
end
`,ja=`
local token, ttl, record_ttl, wants_time_left, failures_after, results_after = unpack(ARGV)
${Ua}${Ha}
-- Return what is stored if it is new enough.
local function is_newer(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '${"="}' and is_newer(results_after) then return { 'kept', -1, fence, stored:sub(#fence + 2) } end
if kind == '${"!"}' and is_newer(failures_after) then return { 'failed', -1, fence, '=' } end

-- Otherwise, try to become the caller that computes.
${I}
local held = call('GET', lock)
local function acquire() ${Es}
end
local response = acquire()
if response[1] == 'granted' then
  if kind == '${"!"}' then redis.call('DEL', KEYS[3]) end
  return response
end

-- Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
if results_after == '' then
  response[3] = read_last_fence()
elseif kind then
  response[3] = fence
end
if response[1] == 'relayed' and token:${Rt} and held:${Rt} then response[1] = 'flying' end
return response`,Wa=`
local wants_last = ARGV[1]
${Ua}${Ha}
if wants_last == '1' then return { 'free', -1, read_last_fence(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
if kind == '${"!"}' then return { 'failed', -1, fence, '=' } end
return { 'kept', -1, fence, stored:sub(#fence + 2) }`,Ga=`
local token, ttl, value = unpack(ARGV)
${I}
local stored_fence = tonumber((call('GET', KEYS[3]) or ''):${ks} or 0)
local fence = tonumber(value:${ks})
if stored_fence == fence then return reply('held') end
if stored_fence > fence or call('GET', lock) ~= token then return reply('gone') end

call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var Cn=`
local queue, entry = KEYS[3], address .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last_fence, items, mark = read_record(id)

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function dequeue(entry, id)
  if call('ZREM', queue, entry, id) == 0 then return end
  if redis.pcall('ZCOUNT', queue, '0', '${pe}') == 0 then call('DEL', queue) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that\

-- a long queue cannot block Redis.
local function first_waiter()
  for _ = 1, ${Pt} do
    local entry = call('ZRANGE', queue, '0', '0')[1] or ''
    local address, token = entry:match('^(%S+) (.*)$')
    if not token then return end

    local id, left = token:${Ae}, math.floor((call('ZSCORE', queue, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${En} and not items:find(id, 1, true) then
      return { entry = entry, address = address, token = token, id = id, left = left }
    end
    dequeue(entry, id)
  end
end

-- Publishes the waiter's ID, unless it polls. Clients of key format 1 need the fencing token after it.
local function wake(waiter, suffix)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id .. suffix) end
end

-- Hands the lock to the first waiter, unless that is this caller, and returns the lock's new value. The ? reserves the
-- lock until the waiter confirms, or a caller that releases and reacquires would always win. The reservation expires
-- with the waiter's entry, so the longer ago a waiter crashed, the less it delays the others.
local function hand_over()
  local waiter = first_waiter()
  if not waiter or waiter.token == token then return end

  dequeue(waiter.entry, waiter.id)
  local fence = record_grant(waiter.id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, '${"?"}' .. waiter.token, 'PX', ms(waiter.left))
  wake(waiter, ' ' .. fence)
  return '${"?"}' .. waiter.token
end
`,Os=`
if entry_ttl == '' then return reply('busy', left, '', held) end

-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', queue, '${Sn}')

-- Refresh the address, which keeps all of its entries alive.
local expires_at = now + entry_ttl + (address == id and 0 or ${Nt})
call('ZADD', queue, ('%.2f'):format(expires_at), address)

local ahead = call('ZRANK', queue, entry)
if not ahead then
  -- Remove expired addresses.
  call('ZREMRANGEBYSCORE', queue, '${pe+1}', ms(now))

  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.\

  local began_at = now - ${Ct} - (tonumber(waited) or 0)
  local back = waited == '' and call('ZREVRANGEBYSCORE', queue, '${pe}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', queue, ms(math.max((back or 0) + 1, began_at)), entry)

  -- A queue that this script has created has no TTL yet.
  ahead = call('ZRANK', queue, entry)
  if ahead == 0 then call('PEXPIRE', queue, '${Sn}') end
end

if held:sub(1, 1) == '${"?"}' then return { 'handed', left, '', '=' .. held, ahead } end

-- The first waiter has to watch a holder whose release will not notify it.
local may_sleep = ahead > 0 or held:sub(1, 1) == '${"."}' or held:${rr}
local response = reply(may_sleep and 'waiting' or 'watch', left, '', held)
response[5] = ahead
return response`,Ba=`
local function fast_grant(token, ttl, ...)
  -- The record must be empty or start with a timestamp and its grant, and the token must be new to it.
  local text, id = redis.call('GET', KEYS[2]) or '', token:${Ae}
  if text ~= '' then
    if text:sub(${se+1}, ${se+1}) ~= '${T}' then return end
    if text:find(id, 1, true) then return end
  end

  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${se})) or 0) then return end

  if ... then redis.call('ZREM', KEYS[3], ...) end
  local items = id .. text:sub(${se+1}, ${se+ie}):gsub('%${T}', '${F}', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '${T}' .. items, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,Ka=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${Ba}
local held = redis.call('GET', KEYS[1])
local may_overtake = waited == '' and fair == ''

-- Grant without reading the queue if the lock is free and the caller may overtake, or if it is already the caller's.
if not held and may_overtake then
  local fence = fast_grant(token, ttl)
  if fence then return fence end
end
${I}
if held or may_overtake then ${vn} end

${Cn}
-- A token that is in the record but does not have the lock is spent.
if mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter. It stays free only if nobody is ahead of this caller.
if not held then held = hand_over() end
if not held then
  dequeue(entry, id)
  local fence = record_grant(id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end

local left = call('PTTL', lock)
${Os}`,xs=`
local token, keep_for, record_ttl, address, next_token, next_ttl = unpack(ARGV)
${Ba}
local held = redis.call('GET', KEYS[1])
local holds = held == token or held == '${"?"}' .. token
local frees = holds and keep_for == '0'
${Rs}
if frees then
  local first_entry, second_member = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))

  -- Nobody is waiting, so delete the lock. DEL returns 1.
  if not first_entry then
    notify_flight()
    return redis.call('DEL', KEYS[1])
  end

  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  if first_entry == address .. ' ' .. (next_token or '') then
    local fence = fast_grant(next_token, next_ttl, first_entry, address .. ' ' .. token)
    if fence then
      notify_flight(next_token)
      -- An entry contains a space, and an address does not.
      local has_entries = (second_member or ''):find(' ', 1, true)
      if not has_entries then redis.call('DEL', KEYS[3]) end
      return fence
    end
  end
end

${I}${Cn}
-- With minHold, or when the first waiter gives up, no release may follow, so the next waiter must learn when the lock
-- expires.
local must_wake = not frees and (holds or call('ZRANK', queue, entry) == 0)
dequeue(entry, id)

-- Hand the lock over to the first live waiter.
local successor
if frees then successor = hand_over() end
if holds then notify_flight(successor) end
if successor then return ${1} end

-- Nobody got the lock, so the rest is an ordinary release.
if must_wake then wake(first_waiter(), '') end
${Ts}`;var Qa=`
local wants_uptime = ARGV[5]
local function acquire() ${Ss}${vn}
  return { 'busy', wants_time_left == '1' and call('PTTL', lock) or -1, '', '=' .. held }
end
local response = acquire()
if response[1] ~= 'granted' or wants_uptime ~= '1' then return response end

-- The server may deny INFO.
local ok, info = pcall(redis.call, 'INFO', 'server')
if ok and type(info) == 'string' then
  local function info_field(name)
    local _, at = info:find(name, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  response[4] = '=' .. info_field('run_id:') .. ' ' .. info_field('uptime_in_seconds:')
end
return response`,Va=`
local function extend() ${Mr}
end
local response = extend()

if response[1] == 'gone' then
  local time = redis.call('TIME')
  response[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return response`,Ya=`
local token, ttl, record_ttl, agreed, deadline = unpack(ARGV)
-- Some versions of gopher-lua overwrite another local if these are a single assignment.
agreed = tonumber(agreed)
deadline = tonumber(deadline)
${I}
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last_fence, items, mark
if record_ttl ~= '' then last_fence, items, mark = read_record(id) end

-- Restore the lock.
local has_ended = mark == '${Lt}' or mark == '${oe}'
if not held and ttl ~= '' and not has_ended and now <= deadline then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end

-- Make this token the last grant, with at least the agreed fencing token.
if record_ttl ~= '' then
  local recorded = tonumber(last_fence) or 0
  if mark ~= '${T}' or recorded < agreed then
    local fence = math.max(agreed, recorded)
    local at = mark and items:find(id, 1, true)
    if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end

    last_fence = ('%.0f'):format(fence)
    local text = last_fence .. '${T}' .. id .. items:gsub('%${T}', '${F}'):sub(1, ${ie})
    call('SET', record, text, 'PX', ms(math.max(0, math.ceil((fence - now) / 1000)) + record_ttl))
  end
end
return reply('held', call('PTTL', lock), last_fence)`,Xa=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${An}
end
local response = release()

-- Change the token's mark, unless it was forced out.
if record_ttl ~= '' and response[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${Ae}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '${T}' or mark == '${F}' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. '${Lt}' .. text:sub(at), 'KEEPTTL')
  end
end
return response`,za=`
local token = ''
${I}
local held = call('GET', lock)
if not held then return reply('free') end

local holder_id = held:${Ae}
local last_fence, _, mark = read_record(holder_id)
return { 'held', call('PTTL', lock), #holder_id == ${23} and mark == '${T}' and last_fence or '', '=' .. held }`;var Ja=n=>String(n).slice(1),Za=`
local held = call('GET', lock)
local shared_fence = held and held:${or}
local is_shared = type(shared_fence) == 'string'
local score = tonumber(call('ZSCORE', holders, token))
local is_active = score and score > now

-- A shared lock expires with its last holder.
local function set_expiry()
  local latest = call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  local left = math.ceil(tonumber(latest or now)) - now
  if is_shared and left > 0 then call('PEXPIRE', lock, ms(left)) end
  call('PEXPIRE', holders, ms(math.max(0, left) + ${Re}))
end
`,ec=`
local holders = KEYS[4]
${Za}
-- Skip the queue commands in the common case that there is no queue.
if call('PTTL', queue) < 0 then
  first_waiter = function() end
  dequeue = first_waiter
end

-- Removes expired tokens, because some callers never release and others never confirm.
local function remove_expired() call('ZREMRANGEBYSCORE', holders, ms(${Re} - now), ms(now - ${Re})) end

-- Sets the score to -now + 0.25, which is written as -(now - 1).75.
local function mark_lost(other) call('ZADD', holders, ms(1 - now) .. '${Ja(1-It)}', other) end

local function count_holders() return call('ZCOUNT', holders, '(' .. ms(now), '+inf') end

-- Returns how many holders a token allows, including itself, or 0 if it wants an exclusive lock.
local function limit_of(other)
  local limit = other:${ji}
  return limit == '*' and math.huge or tonumber(limit) or 0
end

-- Admits shared waiters from the front of the queue while their limits allow. It stops at 64, because each of them
-- admits more when it confirms. Returns true if no waiter is left ahead of this caller.
local function admit_waiters()
  for _ = 1, ${ur} do
    local waiter = first_waiter()
    if not waiter or waiter.token == token then return true end

    -- A waiter that is already a holder or a tombstone only loses its entry.
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and count_holders() >= limit_of(waiter.token) then return end

    dequeue(waiter.entry, waiter.id)
    if is_new then
      call('ZADD', holders, ms(now + waiter.left) .. '${Ja(Tn)}', waiter.token)
      wake(waiter, ' ' .. shared_fence)
    end
  end
end
`,tc=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${I}${Cn}${ec}
local function add_holder()
  remove_expired()
  score = now + ttl
  call('ZADD', holders, ms(score), token)
end

-- Grants a permit of a lock that is already shared. A duplicate request keeps its expiry.
local function grant_permit()
  local is_confirmed = score and score % 1 == 0
  if not is_confirmed then add_holder() end

  dequeue(entry, id)
  admit_waiters()
  set_expiry()
  return reply('granted', score - now, shared_fence)
end

-- Turns a free or reserved lock into a shared lock, with this caller as its first holder.
local function open_shared(fence)
  -- Any holders still listed lost the lock to a DEL or by force. Up to 1000 of them become tombstones, so that a
  -- delayed duplicate cannot admit them again, and the rest are removed.
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '${qt}')
  for _, other in ipairs(lost) do mark_lost(other) end
  if #lost == ${qt} then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end

  call('SET', lock, ${Gi}, 'PX', ttl)
  shared_fence = fence
  is_shared = true
  add_holder()

  -- Without waiters, the lock already expires with its only holder.
  dequeue(entry, id)
  if first_waiter() then
    admit_waiters()
    set_expiry()
  else
    call('PEXPIRE', holders, ms(ttl + ${Re}))
  end
  return reply('granted', score - now, shared_fence)
end

-- Confirm a lock that was handed over to this caller. It has its fencing token, unless the record was lost.
if held == '${"?"}' .. token then
  -- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
  call('PEXPIRE', lock, ttl)
  if mark == '${T}' then return open_shared(last_fence) end
  return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time)))
end

-- The caller was admitted from the queue, or this request is a duplicate.
if is_shared and is_active then return grant_permit() end

-- Any other token that is among the holders or in the record is spent.
if score or mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter, unless this caller may overtake.
local may_overtake = waited == '' and fair == ''
if not held and not may_overtake then held = hand_over() end
if not held then return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time))) end

-- Join the holders if a permit is left after the waiters ahead have theirs.
local left, limit = call('PTTL', lock), limit_of(token)
if is_shared then
  local is_next = admit_waiters()
  if is_next and count_holders() < limit then return grant_permit() end
  set_expiry()

  if count_holders() >= limit then
    -- A permit becomes available when this holder expires.
    local expires_at = call('ZRANGE', holders, ms(-limit), ms(-limit), 'WITHSCORES')[2]
    left = math.floor(expires_at - now)
  end
end
${Os}`,nc=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${I}
local holders = KEYS[2]
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
${Za}
if not held then return reply('gone') end
if not is_active then return reply('busy') end
if not is_shared then return reply('forced') end

if ttl and score < now + ttl then
  -- This removes nothing, but it is a write that works even if Redis is out of memory, and lets the ZADD through.
  call('ZREM', holders, '')
  call('ZADD', holders, ms(now + ttl), token)
  set_expiry()
end
return reply('held', ttl or math.floor(score - now))`,rc=`
local token, keep_for, record_ttl, address, forced = unpack(ARGV)
${I}${Cn}${ec}
-- Returns 'holding', 'lost' (to a DEL or by force), 'ended' (released or expired) or 'unknown'.
local function token_state()
  if held == '${"?"}' .. token then return 'holding' end
  if is_active then return is_shared and 'holding' or 'lost' end
  if not score then return 'unknown' end
  return score % 1 == ${It} and 'lost' or 'ended'
end

local state = token_state()
local holds = state == 'holding'
local was_first = call('ZRANK', queue, entry) == 0
remove_expired()
dequeue(entry, id)

-- Leave a tombstone, even for an unknown token, whose acquire request may still arrive.
if state == 'lost' or (holds and forced == '1') then
  mark_lost(token)
else
  call('ZADD', holders, ms(-now), token)
end

-- Keep the permit for the rest of minHold.
if holds and is_shared and keep_for ~= '0' then call('ZADD', holders, ms(now + keep_for), '${"."}' .. token) end

-- The last holder hands the lock over, or deletes it if nobody is waiting.
local was_last = holds and (not is_shared or count_holders() == 0)
if was_last then
  local successor = hand_over()
  if not successor then call('DEL', lock) end
  call('PEXPIRE', holders, '${Re}')
  return reply('freed')
end

-- Pass the permit on. With minHold, or when the first waiter gives up, no release may follow, so wake the next waiter.
if holds then admit_waiters() end
if keep_for ~= '0' or was_first then wake(first_waiter(), '') end
set_expiry()

if holds then return reply('freed') end
if state == 'ended' then return reply('gone') end
if state == 'lost' and held then return reply('forced') end
return reply('unrecorded')`,oc=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '${qt}'\
)

local response = {}
for i = 1, #found, 2 do response[#response + 1] = ('=%.0f %s'):format(math.floor(found[i + 1] - now), found[i]) end
return response`;var _n={acquire:Na,extend:Mr,release:An,force:qa,query:Da,scan:_e,join:Ia,"queue-acquire":Ka,"queue-release":xs,"shared-\
acquire":tc,"shared-extend":nc,"shared-release":rc,"shared-query":oc},vs={"flight-acquire":ja,"flight-query":Wa,"flight-\
store":Ga},Nn={..._n,"quorum-acquire":Qa,"quorum-extend":Va,"quorum-repair":Ya,"quorum-release":Xa,"quorum-query":za,...vs,
"result-release":Ln+An,"result-queue-release":Ln+xs},Xt=new Map(Object.entries(Nn).map(([n,e])=>[e,n]));var Pn=1e3,Km=3e4,sc=1e4,Qm=3,Vm={message:"releases send no notifications, so each handover takes up to a second",hint:"\
Let scripts use PUBLISH (ACL: +publish &holdfast:*), or pass { wakeups: false } to the adapter"},Hr=class{transport;background;shared=new Map;misses=0;#e;#t=!1;constructor(e,t,r){
this.transport=e,this.background=t,this.#e=r}listen(e,t){let r=this.shared.get(e)??new As(this,e);return this.transport.
sharesProcess&&this.shared.set(e,r),r.add(t),r}report(e,t){t&&!this.#t&&this.#n(e,"subscribe to",t),this.#t=!!t}countMiss(e){
++this.misses===Qm&&!this.transport.server&&this.#n(e,"receive",Vm)}#n(e,t,r){let o=ae(this.transport,r),s=W(this,e.keys.
name,`${t} notifications for lock`,o);Ke({emit:this.#e,clock:this.background},e,{during:"acquire",error:s,since:e.calledAt})}close(){
for(let e of this.shared.values())e.close()}},As=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,t){
this.#e=e,this.name=t}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||Pn}add(e){this.#t.add(
e)}delete(e){let{transport:t,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!t.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(Km,()=>this.close()))}subscribe(e){this.#i(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#a(e)}resubscribe(e){let{transport:t,background:r}=this.#e,o=r.monotonic();this.isSubscribed&&this.#e.countMiss(e),
!(!this.isSubscribed||!t.sharesProcess||o<this.#o)&&(this.#o=o+sc,this.#c(!0),this.#a(e))}close(){this.#i(),this.#c(),this.#r=
!1,this.#t.size||this.#e.shared.delete(this.name)}#i(){this.#s?.cancel(),this.#s=void 0}#c(e){this.#n?.(e),this.#n=void 0,
this.isSubscribed=!1}#a(e){let t=this.#e,r=()=>{};this.#n=r;let o=s=>{s&&(t.misses=0);for(let i of this.#t)i(s)};t.transport.
wakeups?.listen(this.name,o,e.keys.lock).then(s=>{if(this.#n!==r)return s();this.#n=s,this.isSubscribed=!0,this.#r=!1,t.
report(e),o("")},s=>{this.#n===r&&(this.#c(),this.#r&&(this.#o=t.background.monotonic()+sc),this.#r=!0,t.report(e,s))})}};var In=({caller:{keys:n,settings:e}})=>e.limit>1?Ce+n.lock:n.lock,jr=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,t){
this.#e=e,this.address=t}expect(e){this.#e.shared.has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.
listen(this.address,this.#s)),this.#t.set(e.id,e)}add(e){let t=this.#n.get(In(e))??this.#o(e);t.entries.add(e),this.#r(e),
this.channel.subscribe(e.caller),t.first===e&&(t.heartbeat?.cancel(),t.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{t.heartbeat=void 0,t.first.caller.wake()}))}#o(e){let t=new Set([e]),r={entries:t,first:e,rest:t.values()};return r.
rest.next(),this.#n.set(In(e),r),r}isFirst(e){return this.#n.get(In(e))?.first===e}firstExclusive(e){return this.#n.get(
e)?.first}remove(e){if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#s);let t=this.#n.
get(In(e));if(!t?.entries.delete(e)||t.first!==e)return;let r=t.rest.next().value;if(!r){t.heartbeat?.cancel(),this.#n.delete(
In(e));return}t.first=r,t.isBehindExpired=!e.wasNotified&&e.ahead>=Pt,(!t.heartbeat||!this.channel.isSubscribed)&&r.caller.
wake()}onReleased(e){if(this.#n.size!==0)for(let t of[this.#n.get(e),this.#n.get(Ce+e)])t?.isBehindExpired&&t.first.caller.
wake()}wake(e){let t=this.#t.get(e);return t?.caller.wake(),t}#s=e=>{let t=this.wake(e.split(" ")[0]);if(t&&(t.wasNotified=
!0),!e)for(let{first:r}of this.#n.values())r.caller.wake()}};var Ym=1e3,Xm=10,Wr=class{runner;#e;#t;#n=-1/0;constructor(e,t){this.runner=e,this.#e=t}get arePermitted(){return this.runner.
clock.monotonic()>=this.#n}bypassOrRethrow(e){if(!ta(e))throw e;this.#n=this.runner.clock.monotonic()+Ym}localQueues(){if(this.#t)
return this.#t;let{clock:e,transport:t}=this.runner,r=new jr(this.#e,`holdfast:${btoa(String.fromCharCode(...e.randomBytes(
15)))}`);return t.sharesProcess&&(this.#t=r),r}async release(e,t){let{keys:r,token:o,settings:s,address:i=this.#t?.address??
N(o)}=e,{recordTtl:a}=s,c=e.keepFor?.()??0;if(J(o)>1){let d={token:o,keepFor:c,recordTtl:a,address:i,forced:e.isForced},
{outcome:f}=await this.runner.release("shared-release",e,Mt(r),d,t);return f==="freed"&&this.#t?.onReleased(r.lock),f}let l=this.#t?.
firstExclusive(r.lock),u={token:o,keepFor:c,recordTtl:a,address:i,nextToken:l?.token,nextTtl:l?.caller.settings.ttl},m=await this.
runner.release("queue-release",e,lt(r),u,t);if(m.outcome==="freed"&&this.#t?.onReleased(r.lock),l&&m.outcome==="granted"){
this.#r(l,m,s.commandTimeout);for(let d=0;d<Xm;d++)await void 0}return m.outcome==="unrecorded"&&!s.fence?"gone":m.outcome}#r(e,t,r){
this.runner.clock.monotonic()-t.mono<=r&&(e.grant=t),e.wasNotified=!0,e.caller.wake()}};var Ls=5e3,zm=80,Gr=15,Jm=.7,Zm=.25,ef=1.5,Br=class{next=0;#e;#t=0;#n;#r=zm;#o;constructor(e){this.#e=e,this.#n=e.began;
let{limit:t}=e.settings;this.#o=t<1/0?Gr/t:Gr}after(e,t){let{fair:r}=this.#e.settings;this.#s(e,t);let o=Math.max(this.#o,
Math.min(Gr,this.#r/2)),s=e>0?Jm*e:Zm,i=r?s*this.#r:Gr+o*e,a=(t-this.#n)/4,c=r&&e?Ls:this.#e.pause(),l=Math.min(Math.max(
i,a),c,this.next+Pn);return this.next=Math.max(0,Math.ceil(2*l)||0),l}#s(e,t){let r=this.#t-e;this.#t=e,!(r<=0)&&(this.#r=
Math.max(this.#o,Math.min((t-this.#n)/r,ef*this.#r)),this.#n=t)}};var qn=class{caller;token;id;wasNotified=!1;ahead=0;grant;needsMessageUntil=-1/0;schedule;constructor(e){this.caller=e,this.
token=e.token,this.id=N(this.token)}};var tf=1e3,nf=void 0,Kr=class{#e;#t;#n=!1;#r=!1;#o;#s;constructor(e,t){this.#e=e,this.#t=t}get tag(){return this.#e.settings.
fair?":":void 0}get longestPause(){return this.#r?Pn:1/0}get#i(){return!!this.#t.runner.transport.wakeups&&this.#e.settings.
fair!==!1}get#c(){let{fair:e,limit:t}=this.#e.settings;return e||t>1}attempt(e){return!this.#e.triesSetFirst||this.#c?this.#u(
e):this.#t.runner.set(this.#e,e).then(t=>t??this.#u(e))}leave(){let e=this.#o;if(e)return this.#o=void 0,this.#s?.remove(
e),this.#f(e)}get#a(){let{waits:e,settings:t}=this.#e;return e?t.fair||this.#i||this.#n:!1}#u(e){return this.#a?this.#c?
this.#d(e):this.#t.arePermitted?this.#d(e).catch(t=>(this.#t.bypassOrRethrow(t),this.#l(e))):this.#l(e):this.#l(e)}async#l(e){
let t=this.#e,{wantsTimeLeft:r,settings:o}=t,s;return this.#c?s=await this.#p(new qn(t),nf,e):s=await this.#t.runner.acquire(
t,{fence:o.fence,wantsTimeLeft:r},e),(s.outcome==="relayed"||o.limit>1)&&(this.#n=s.mono-t.began>=tf),s.neverExpires=r&&
s.left<0,s.wasQueued=this.#r,s.address=this.#o&&this.#f(this.#o),s}#d(e){let t=this.#m();if(t.grant)return Promise.resolve(
this.#g(t,t.grant));let r=this.#s?_t:Math.min(_t+(t.schedule?.next??0),kn);return this.#p(t,r,e)}#m(){return this.#o?.token===
this.#e.token?this.#o:(this.leave(),this.#s=this.#i?this.#t.localQueues():void 0,this.#o=new qn(this.#e),this.#s?.expect(
this.#o),this.#o)}#f(e){return this.#s?.address??e.id}async#p(e,t,r){let{runner:o}=this.#t,{keys:s,settings:i,began:a}=this.#e,
c=i.limit>1,l=c?"shared-acquire":"queue-acquire",u=c?Mt(s):lt(s),m=()=>({token:e.token,ttl:i.ttl,recordTtl:i.recordTtl,address:this.#f(
e),entryTtl:t,waited:this.#r?Math.round(o.clock.monotonic()-a):void 0,fair:i.fair}),d=await o.script(r,l,u,m);return d.outcome===
"granted"?this.#g(e,d):d.outcome==="busy"||d.outcome==="spent"?d:this.#h(e,d)}#h(e,t){let{clock:r,transport:o}=this.#t.runner,
{value:s}=t;s&&this.#s?.wake(N(ve(s))),this.#r=!0,e.ahead=t.waiters??0,this.#s?.add(e);let i=this.#y(e,t,r.monotonic()),
a=s?$(s):t.owner,c=t.left<0&&!o.server;return{...t,outcome:"busy",owner:a,left:-1,pause:i,neverExpires:c}}#y(e,{outcome:t,
left:r},o){let s=this.#s,i=e.ahead===0,a=i||!s||s.isFirst(e),l=(i||a&&t==="handed")&&r>=0?r+1:1/0,u=s?.channel.isSubscribed&&
t!=="watch";if(e.needsMessageUntil=u?o+l-1:-1/0,e.schedule??=new Br(this.#e),a&&!u)return Math.min(e.schedule.after(e.ahead,
o),l);let m=Math.max(Ls,s?.channel.heartbeat??0);return Math.min(m,l)}#g(e,t){if(!t.fence)throw K([t.outcome]);return this.#e.
settings.fence||(t.fence=void 0),t.wasQueued=this.#r,!e.wasNotified&&t.mono<e.needsMessageUntil&&this.#s?.channel.resubscribe(
this.#e),t}};var rf={replies:{...z.query,counted:z.query.outcomes}},of={replies:{outcomes:["held","free"],texts:{held:"value"}}},Qr=class{transport;runner;channels;#e;constructor(e,t,r,o){
this.transport=e,this.runner=new Xe(e,t,_n),this.channels=new Hr(e,r,o),this.#e=new Wr(this.runner,this.channels)}get tag(){
return this.transport.wakeups&&this.#e.arePermitted?":":""}begin(e){return e.settings.steal?{attempt:t=>this.#r(e,t)}:new Kr(
e,this.#e)}async extend({keys:e,token:t,fence:r},o,s,i){if(J(t)>1)return this.runner.script(s,"shared-extend",[e.lock,Ce+
e.lock],{token:t,ttl:o},{onLate:i});let a=(...l)=>this.runner.script(s,"extend",[e.lock,...l],{token:t,ttl:o},{onLate:i});
if(r)return a(e.record);let c=await a();return c.outcome==="held"?c:a(e.record).catch(()=>c)}join({keys:e,token:t,settings:r},o,s){
let{ttl:i,recordTtl:a}=r;return this.runner.script(s,"join",[e.lock,e.record],{token:t,ttl:i,recordTtl:a,fence:o})}release(e,t){
let{token:r,address:o,wasQueued:s,settings:i}=e;return J(r)>1?this.#e.release(e,t):!($i(r)||o||s||i.fair)||!this.#e.arePermitted?
this.#t(e,t):this.#e.release(e,t).catch(c=>(oa(c)||this.#e.bypassOrRethrow(c),this.#t(e,t)))}async#t(e,t){let{transport:r}=this,
{keys:o,token:s,settings:i}=e,a=e.keepFor?.()??0;if(r.deleteIf&&!a&&!e.result&&!e.isInDoubt)try{if(await t(l=>r.deleteIf?.(
o.lock,s,l))===1)return"freed"}catch(l){let u=ae(r,l);if(u.isRateLimited)throw new O(u)}let c={token:s,keepFor:a,recordTtl:i.
fence?i.recordTtl:void 0};return(await this.runner.release("release",e,[o.lock,o.record],c,t)).outcome}async query({keys:e},t){
let r=()=>this.runner.script(t,"query",[e.lock,e.record],{wantsValue:!1}),o=()=>this.runner.script(t,"query",lt(e),{wantsValue:!1},
rf).catch(a=>(this.#e.bypassOrRethrow(a),r())),s=await(this.#e.arePermitted?o():r());if(s.outcome!=="shared")return s;let i=await this.
runner.list(t,"shared-query",Mt(e),{});return{...s,holders:i.map(sf).filter(([a])=>!$e(a))}}async force(e,t,r){return(await this.#n(
e,t,r))?.outcome??"free"}async#n({keys:e,token:t,settings:r},o,s){let{lock:i,record:a}=e,c=await this.runner.script(o,"q\
uery",[i,a],{wantsValue:!0},of);if(c.outcome==="free"||s&&c.value!==t&&!await s(o))return;let{ttl:l,recordTtl:u}=r;return this.
runner.script(o,"force",[i,a],{token:t,ttl:l,recordTtl:u,expected:c.value})}async#r(e,t){let r=await this.#n(e,t);r??=await this.
runner.acquire(e,{fence:!0,wantsTimeLeft:!1},t);let{outcome:o}=r,s=e.settings.fence?r.fence:void 0;return{...r,outcome:o===
"gone"?"busy":o,fence:s,left:o==="granted"?r.left:-1,wasQueued:!0,pause:0}}scan(e,t){return this.runner.scan(e,t)}close(){
this.channels.close()}};function sf(n){let[,e,t]=/^(\d+) (.+)$/s.exec(n)??[];if(!t)throw K(n);return[t,Number(e)]}var lc=["skipIfHeld","ifAvailable"],ic=1e4,Cs={renews:!0,extraOptions:lc},Vr={renews:!1};function af(n,e){let t=Wt(e,["p\
refix","clock","onEvent"]),{clock:r=zn,onEvent:o}=t,s=Ki(r);ac(n)&&ir(n);let i={revision:Le,tokens:new er(r),clock:r,background:s,
emit:o&&cf(o),waits:new Qt,holds:new Qt,cleanUps:new Qt,closing:void 0},a=ac(n)?n.open(i):new Qr(Jn(n),r,s,i.emit);return uc(
Object.assign(i,{store:a}),t)}function ac(n){return!!Object(n).majority}function cf(n){return async e=>{try{await n(e)}catch{}}}
function cc(n,e,t){if(typeof e=="function"||typeof t=="function")throw new w(`${n}() does not take a callback. Use reque\
st(name, options, callback), which also releases the lock.`);jt(n,e,lc,`${n==="acquire"?"Use tryAcquire(), which":"Remov\
e it, because tryAcquire() always"} resolves to null if the lock is held.`)}async function lf(n,e,t,r){let o=await _s(n,
e,t);if(!o)return t.skipIfHeld?void 0:r(null);let s;try{s=await r(dt(o))}catch(a){throw await o.releaseQuietly(),vr(a,o.
signal())}let i=await o.releaseQuietly();if(i)throw xr(i,s);return s}function _s(n,e,t){if(Array.isArray(e))return new Dr(
n,e,t).run();let r=new Ve(n,e,t);return r.run().then(o=>{if(o)return te.granted(n,r,o)})}function uc(n,e){let{prefix:t="\
lock:"}=e,{store:r}=n,o=Er(e,Cs),s=Er(e,Vr);function i(d,f){if(n.closing)throw Z();let p=f.renews?o:s;return d!==void 0&&
(p=Er({...e,...Wt(d,f.extraOptions)},f)),r.check?.(p),p}function a(){if(n.closing)throw Z();return s}let c=d=>Zi(t,d);function l(d,{
limit:f}){if(!Array.isArray(d))return c(d);let p=[...new Set(d)];if(p.length>ic)throw new w(`A call can lock at most ${ic}\
 names, but got ${p.length}. Lock them in smaller batches, or use one name for all of them.`);let h=p.map(c),[y]=h;if(!y)
throw new w("The array of lock names is empty. Pass at least one name.");if(h.length===1)return y;if(f>1)throw new w('A \
multi-key lock does not support "limit" or mode: "shared".');if(!r.join)throw new w("A quorum does not support multi-key\
 locks. Use a single server.");return h}async function u(d,f,p,h){if(typeof p!="function"&&R("callback",p,"a function"),
h!==void 0)throw new w("Options go before the callback: request(name, options, callback).");let y=i(f,Cs),g=l(d,y);return await ce(
y.waitUntil,lf(n,g,y,p))}let m={[xt]:()=>({context:n,settingsFor:i,keysFor:c}),request(d,f,p){return typeof f=="function"?
u(d,void 0,f,p):u(d,f,p)},async acquire(d,f,p){cc("acquire",f,p);let h=i(f,Vr),y=await _s(n,l(d,h),h);return dt(y)},async tryAcquire(d,f,p){
cc("tryAcquire",f,p);let h={...i(f,Vr),ifAvailable:!0},y=await _s(n,l(d,h),h);return y?dt(y):null},query:async d=>gs(n,a(),
c(d)),async*list(){yield*Ra(n,a(),t)},restore(d,f){let p=Object(d),h=i(ga(p,f,e),Vr);return dt(new te(n,c(p.name),h,wa(p)))},
async forceRelease(d,f,p){let h=Sa(d,f,p);return Ta(n,a(),c(d),h)},wrap(d,f){typeof d!="function"&&he("The first argumen\
t of wrap()",d,"a function");let{name:p,...h}=Object(f);return i(h,Cs),typeof p!="function"&&[p].flat().forEach(c),Nr(d,
async function(...y){let g=typeof p=="function"?p(...y):p;return u(g,h,E=>{if(E)return d.apply(this,y)})})},withOptions:d=>uc(
n,{...e,...Wt(d)}),async close(d){let f=j("grace",d?.grace??0,0,1/0);return n.closing??=ba(n,f,s.commandTimeout),n.closing},
...ut(()=>m.close())};return m}function A(n,e){return new b(n,{hint:e,definitive:!0})}function le(n,e){return new b(n,{hint:e,kind:"permanent"})}var zt={
pattern:/spend(ing)? (cap|limit)/i,hint:"Raise the spending cap of this account"};var ue=5e3;function G(n,e=ue){let t,r=new Promise((o,s)=>{let i=()=>s(new Error(`no response within ${e} ms`));t=ze(setTimeout(
()=>{t=ze(setTimeout(i))},e))});return Promise.race([n,r]).finally(()=>clearTimeout(t))}async function Yr(n,e){let t=new AbortController,
r=setTimeout(()=>t.abort(),Math.min(n,2**31-1));try{return await e(t.signal)}catch(o){throw t.signal.aborted?new b(`no r\
esponse within ${n} ms`,{kind:"unanswered"}):o}finally{clearTimeout(r)}}function ze(n){return n.unref?.(),n}var Jt="return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";var uf=/^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_(CLIENT_INTERACTION_TIMEOUT|SERVER_SHUTDOWN))$/,
df=[/^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,/^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
/^Received connection error `(Connection reset|Broken pipe|unexpected end of file|.*Fatal(Send|Receive)Error)/i,/^(D1_ERROR: )?(D1 DB reset because|Internal error .*D1 DB storage caused object to be reset|Cannot resolve D1 DB)/,
/^(Connection reset by peer|Broken pipe) \(os error/],mf=/^(Network connection lost|fetch failed)/,ff=[91,134,189,10107,
11600,11602,13435,13436];function re(n,e=3){let{name:t,code:r,message:o,sourceError:s,cause:i=s}=Object(n);return typeof r==
"string"&&uf.test(r)?!0:t==="MongoServerError"||t==="MongoWriteConcernError"?ff.includes(r):typeof o!="string"||/time(d )?out/i.
test(o)?!1:t==="TypeError"?!Zn(n):df.some(a=>a.test(o))?!0:i?e>0&&re(i,e-1):mf.test(o)}var Je=class{#e;#t=new Map;begin(e){let t=this.#n(e)??this.#r(e);return t.count++,t}end(e){e.isOvertaken||(e.count--,e.count===
0&&this.#o(e))}onRelease(e){let t=this.#n(e);t&&(t.isOvertaken=!0,this.#o(t))}#n(e){return this.#e?.token===e?this.#e:this.#t.
size>0?this.#t.get(e):void 0}#r(e){let t={token:e,count:0,isOvertaken:!1};return this.#e?this.#t.set(e,t):this.#e=t,t}#o(e){
this.#e===e?this.#e=void 0:this.#t.delete(e.token)}};function Xr(n){let e=Xt.get(n);return e?z[e].kind==="release":n===Jt}
function zr(){return new b("the request was not sent because its lock was released",{kind:"overtaken",definitive:!0,retryAfter:1})}
function Ps(n,e){return!e?.isOvertaken||!re(n)?n:new b("the request was not resent because its lock was released",{kind:"\
overtaken"})}function dc(n){let{call:e,isOpen:t,createScript:r}=Object(n);return typeof e=="function"?'For an ioredis client, use ior\
edis() from "holdfast/ioredis".':typeof t=="boolean"?'For a node-redis client, use nodeRedis() from "holdfast/node-redis\
".':typeof r=="function"?'For an @upstash/redis client, use upstash() from "holdfast/upstash".':'Create the client first\
, and pass it instead of its URL or options. If it is a mock, use memory() from "holdfast/memory".'}var mc='the client h\
as a keyPrefix. Use a client without one and pass "prefix" to createLocks instead.';function Dn(){return A("the client i\
s not connected","Call connect(), or create a new client if this one was closed")}function fc(){return A("the cluster is\
 not connected yet","Await connect() or wait for the ready event")}function Is(n){let{message:e}=Object(n);return/the client is closed/i.
test(e)?Dn():/in subscriber mode|SUBSCRIBE .* allowed in this context/.test(e)?A("the client is in subscriber mode","Use\
 a separate client for pub/sub"):n}var Jr=new Map,pc=new WeakMap;async function pf(n){Jr.set(n,"");try{let e=await crypto.subtle.digest("SHA-1",new TextEncoder().
encode(n));Jr.set(n,Array.from(new Uint8Array(e),t=>t.toString(16).padStart(2,"0")).join(""))}catch{}}function mt(n,e,t=new Je){
let r=pc.get(n)??new Set;pc.set(n,r);function o(s){r.has(s)&&!Jr.has(s)&&pf(s),r.add(s)}return{async set(s,i,{px:a},c){let l=t.
begin(i);try{return await e(["SET",s,i,"NX","PX",String(a)],s,c,l)}catch(u){throw Ps(Is(u),l)}finally{t.end(l)}},async eval(s,i,a,c){
let l=a[0]??"",u;Xr(s)?t.onRelease(l):u=t.begin(l);let m=[String(i.length),...i,...a];try{let d=r.has(s)&&Jr.get(s);try{
if(d)return await e(["EVALSHA",d,...m],i[0],c,u)}catch(f){if(!/^(ERR )?NOSCRIPT/.test(f?.message??""))throw f;r.delete(s)}
if(u?.isOvertaken)throw zr();return o(s),await e(["EVAL",s,...m],i[0],c,u)}catch(d){throw Ps(Is(d),u)}finally{u&&t.end(u)}}}}
function hc(n){return n.length?n:[mt({},()=>Promise.reject(fc()))]}var hf=1e3,yc=new WeakMap,Zr=class n{#e;#t=new Set;#n;#r;#o;#s=0;static of(e,t){let r=yc.get(e)??new n(t);return yc.set(
e,r),r}constructor(e){this.#e=e}transport(e){let t=new Je,r=mt(this,(o,s,i,a)=>this.#c(()=>e(o,s),a,i),t);return{set:r.set,
eval:(o,s,i,a)=>this.#i(o)?(this.#s++,t.onRelease(i[0]??""),e(["EVAL",o,`${s.length}`,...s,...i],s[0])):r.eval(o,s,i,a)}}explainTimeoutsOf(e){
Object.defineProperty(e,"advice",{configurable:!0,get:()=>this.#o&&this.#e.isConnecting()?yf(this.#o):void 0,set(t){Object.
defineProperty(this,"advice",{value:t,configurable:!0,enumerable:!0,writable:!0})}})}#i(e){return this.#e.isConnecting()&&
Xr(e)&&this.#s<hf}#c(e,t,r=ue){if(!this.#e.isConnecting())return this.#s=0,e();let o=Math.min(r,this.#e.commandTimeout||
1/0);return new Promise((s,i)=>{let c={requests:t,send:e,resolve:s,reject:i,timer:ze(setTimeout(()=>this.#l(c).reject(gc(
this.#o)),o))};this.#t.add(c),this.#n?this.#a():this.#d()})}#a(){this.#r??=this.#e.watch(this.#d,this.#p)}#u(){this.#r?.(),
this.#r=void 0}#l(e){return this.#t.delete(e),clearTimeout(e.timer),e}#d=()=>{this.#u(),this.#n=void 0;for(let e of this.#t){
if(e.requests?.isOvertaken){this.#l(e).reject(zr());continue}let t=this.#m(e);if(t.then(e.resolve,e.reject),this.#e.isConnecting()){
this.#f(e,t);return}}this.#o=void 0};async#m(e){return this.#l(e),e.send()}async#f(e,t){this.#n=e,this.#a();let r=()=>this.#n===
e;await t.catch(o=>{r()&&this.#p(o)}),r()&&this.#d()}#p=e=>{this.#o=e??this.#o,this.#e.failsWholeQueue?.(e)&&this.#h(gc(
e));let{kind:t,retryable:r,text:o,hint:s}=Bt(e);if(r&&t!=="configuration")return;let i=r?e:le(o,s);this.#n?.reject(i),this.#h(
i),this.#u()};#h(e){for(let t of this.#t)this.#l(t).reject(e)}};function yf(n){return`The client is not connected: ${Y(n).
replace(/\.+$/,"")}. ${Gt}`}function gc(n){let e=`the client is not connected${n?`: ${Y(n)}`:""}`;return new b(e,{definitive:!0,
retryAfter:1,hint:Gt})}var gf={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1},wf={connectTimeout:1e3,sentinelCommandTimeout:1e3,sentinelRetryStrategy:null},
bf=2500;function qs(n,{message:e,ended:t},r){let o=n.duplicate({...gf,...r}),s=()=>o.stream?.unref?.();o.on("connect",s),
o.on("error",t),o.on("end",()=>t(new Error("the connection was closed"))),e&&o.on("message",e);let i=o.connect();return setTimeout(
s),{connection:()=>o,opened:i,close:()=>o.disconnect()}}function kf(n,e){let{connector:t,options:r}=Object(n),o=t?.sentinelIterator?.
sentinels??r.sentinels,s=!1,i=!1,a;function c(d){a??=d,s&&e.ended(d)}let l=qs(n,{...e,ended:c},{...wf,sentinels:o});async function u(){
try{if(await G(l.opened,bf),a)throw a;s=!0}catch(d){l.close();let f=!i&&Ef(n);if(!f)throw a??d;l=qs(n,e,f),await l.opened}}
function m(){i=!0,l.close()}return{connection:()=>l.connection(),opened:u(),close:m}}function Ef(n){let{status:e,stream:t,
options:r}=Object(n);return e!=="ready"?void 0:{sentinels:null,host:t._host??t.remoteAddress,port:t.remotePort,tls:t.encrypted?
r.tls:void 0}}function wc(n,e){return Object(n).options?.sentinels?kf(n,e):qs(n,e)}function bc(n,e){let t=n[Math.floor(Math.
random()*n.length)];if(!t)throw new Error("the cluster client has not discovered any nodes yet");let{connection:r,opened:o,
close:s}=wc(t,e);return{opened:o,subscribe:i=>r().subscribe(i),unsubscribe:i=>r().unsubscribe(i),close:s}}function kc(n,e){
let{connection:t,opened:r,close:o}=wc(n,{ended:e}),s;function i(a){return s??=Ds(t()),s(),t().call(...a)}return{opened:r,
send:i,close:o}}function Ds(n){let e=0,t,r=()=>{e=0,t?.uncork(),t=void 0};return()=>{++e===1?Promise.resolve().then(r):e===
2&&(t=n.stream,t?.cork())}}var Ec=500,Sc=["PUBLISH","holdfast:replicas",""],Tc="a proxy sends WAIT over a different connection than the write, so i\
t confirms nothing",eo='Connect directly to a single primary or through Sentinel, or remove "replicas"',Rc='Check that a\
ll replicas are connected and keeping up. After a failover, add a replica or decrease "replicas"';function $s(n){return Array.
isArray(n)?Object.fromEntries(n.flatMap((e,t)=>t%2?[]:[[e,n[t+1]]])):Object(n)}async function Oc(n){try{let[e,t]=await Promise.
all([n(["HELLO"]),n(["HELLO"])]),{id:r,mode:o,role:s}=$s(e);if(o!=="standalone")throw A(`"replicas" does not support a s\
erver in ${o} mode`,eo);if(r===void 0||r!==$s(t).id)throw A(Tc,eo);if(s!=="master")throw new Error("READONLY this server\
 is a replica");return await Promise.all([n(Sc),n(["WAIT","0","1"])]),r}catch(e){let{message:t}=Object(e);throw/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.
test(t)?A(`"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${t}`,`Grant this user +wait +publish &ho\
ldfast:*. ${eo}`):e}}async function to(n,e,t){let r=[n(Sc),n(["WAIT",`${t}`,`${Ec}`]),n(["HELLO"])],[,o,s]=await Promise.
all(r).catch(i=>Promise.reject(no(i)));if($s(s).id!==e)throw le(Tc,eo);return Number(o)}function no(n){return new b("the\
 replicas could not confirm the request",{cause:n,hint:Rc})}function xc(n,e,t=Rc){let r=`only ${n} of ${e} required repl\
icas confirmed the request within ${Ec} ms`;return new b(r,{hint:t})}var Ms="holdfast.replicas",Sf=`A replica is not connected. Restore it, or if it is gone for good, run DEL ${Ms} on the c\
urrent primary`,Tf="They are all connected, so one is loading its data, lagging or unreachable. Run holdfast doctor",vc='\
set "replicas" to a number',Rf=`local info = redis.call('INFO', 'replication')
local _, online = info:gsub('state=online', '')
local id, connected = info:match('master_replid:(%w+)'), info:match('connected_slaves:(%d+)')
if not (id and connected) then return redis.error_reply('ERR INFO does not list them') end
local most, lastRun, lastId = (redis.call('GET', KEYS[1]) or ''):match('^(%d+) (%w+) (%w+)$')
most = tonumber(most or 0)
if id == lastId and online <= most then return { most, id, connected } end
local run = redis.call('INFO', 'server'):match('run_id:(%w+)')
if id ~= lastId then
  local hasPreviousId = not info:find('second_repl_offset:-1', 1, true)
  -- Redis 6.2 lacks this field, but there only a former replica has a previous ID.
  local received = redis.call('INFO', 'stats'):match('total_net_repl_input_bytes:(%d+)')
  local wasReplica = received ~= '0' and (received or hasPreviousId)
  if wasReplica and (run ~= lastRun or hasPreviousId) then most = 0 end
end
most = math.max(most, online)
-- A full server allows SET only after another write.
redis.call('DEL', KEYS[1])
redis.call('SET', KEYS[1], most .. ' ' .. run .. ' ' .. id)
return { most, id, connected }`;var Of=/NOPERM|ACL failure|user executing the script/i,xf=/unknown .*command|not allowed from script|INFO does not list/i;
async function vf(n){let e=await n(["EVAL",Rf,"1",Ms]).catch(i=>{let{message:a}=Object(i),c=`could not count the replica\
s: ${a}`;throw Of.test(a)?le(c,`Grant this user +info ~${Ms}, or ${vc}`):xf.test(a)?le(c,`This server cannot support "al\
l", so ${vc}`):no(i)}),[t,r,o]=e,s=Number(t);return{all:s,replicationId:`${r}`,hint:Number(o)<s?Sf:Tf}}async function Ac(n,e,t){
let r=u=>Promise.all([vf(n),to(n,e,u)]),[{all:o,replicationId:s,hint:i},a]=await r(t);if(o<=Math.max(t,a))return{confirmed:a,
all:o,hint:i};let[c,l]=await r(o);if(c.replicationId!==s)throw no(new Error("the server changed its role"));return{confirmed:l,
all:o,hint:c.hint}}var Af=3e4,ro=class{#e;#t=[];#n=!1;#r;#o;#s;#i=0;#c;constructor(e){this.#e=e}send(e,t,r=()=>t!==0){return new Promise((o,s)=>{
this.#t.push({args:e,replicas:t,needsConfirmation:r,resolve:o,reject:s}),this.#n||this.#a()})}async#a(){for(this.#n=!0,clearTimeout(
this.#c);this.#t.length;){let e=this.#t.splice(0);try{if(this.#e.isClosed())throw Dn();await G(this.#u(this.#r??await this.#d(),
e))||this.#m()}catch(t){this.#m();for(let{reject:r}of e)r(t)}}this.#n=!1,this.#r&&(this.#c=ze(setTimeout(this.#m,Af)))}async#u(e,t){
let r=t.map(({args:c})=>e.send(c)),o=this.#l(e.send,t),s=!1,i=t.map(async({replicas:c,needsConfirmation:l,resolve:u,reject:m},d)=>{
try{let f=await r[d];l(f)&&Lf(c,await o),u(f)}catch(f){s||=/^READONLY/.test(Object(f).message),m(f)}}),[a]=await Promise.
all([o.catch(()=>{}),...i]);return!s&&!!a&&a.confirmed>=Lc(t,a.all)}async#l(e,t){let r=Lc(t,this.#i);if(!t.some(({replicas:s})=>s===
"all"))return{confirmed:r&&await to(e,this.#o,r),all:0};let o=await Ac(e,this.#o,r);return this.#i=o.all,o}async#d(){let e,
t=this.#e.connect(r=>{e??=r,this.#r===t&&this.#m()});return this.#r=t,this.#e.client.on?.("end",this.#m),await G(t.opened).
catch(r=>Promise.reject(e??r)),this.#s??=await G(Cf(this.#e)),this.#s&&await G(t.send(["SELECT",this.#s])),this.#o=await G(
Oc(t.send)),t}#m=()=>{let e=this.#r;this.#r=void 0,this.#i=0,clearTimeout(this.#c),this.#e.client.off?.("end",this.#m),e?.
close()}};function Lc(n,e){return n.reduce((t,{replicas:r})=>Math.max(t,r==="all"?e:r),0)}function Lf(n,{confirmed:e,all:t,
hint:r}){let o=n==="all"?t:n;if(!(e>=o))throw xc(e,o,n==="all"?r:void 0)}async function Cf({send:n}){let e=await n(["CLI\
ENT","INFO"]).catch(t=>{if(!/^(ERR|NOPERM)/.test(Object(t).message))throw t});return/ db=([1-9]\d*)/.exec(`${e}`)?.[1]??
""}var Cc=new WeakMap,_f={release:"never","shared-release":"never","queue-release":"if-granted","result-release":"always","\
result-queue-release":"always","flight-store":"always","quorum-release":"always","quorum-query":"always",query:"read","s\
hared-query":"read",scan:"read"};function _c(n,e,t){if(e!=="all"&&(!Number.isSafeInteger(e)||e<0))throw new TypeError(`${n}\
(): "replicas" must be a whole number, such as 1, or "all".`);if(e&&t)throw new TypeError(`${n}(): "replicas" needs a de\
dicated connection to a single primary. ${t}.`)}function Nc(n,e,t){let r=Cc.get(t.client)??new ro(t);Cc.set(t.client,r);
let o=new Je,s=mt(r,l=>r.send(l,e),o),i=mt(r,l=>r.send(l,0),o),a=mt(r,l=>r.send(l,e,u=>Pr(Number(u))),o);function c(l,u){
let m=l===Jt?"never":_f[Xt.get(l)];return m==="if-granted"?q("queue-release",u).nextToken?a:i:m==="never"?i:m==="read"?n:
s}return{set:s.set,eval:(l,u,m,d)=>c(l,m).eval(l,u,m,d)}}var Pc=new WeakMap;function oo(n,e,t){let r=Pc.get(n)??Nf(e,t);return Pc.set(n,r),r}function Nf(n,{isRefusal:e,hintFor:t}){
let r=new Map,o,s,i=0,a;async function c(){s=void 0;let h=g=>l(y,g),y={subscriber:void 0,open:!1,ended:h};o=y;try{if(y.subscriber=
n({message:m,ended:h}),await G(y.subscriber.opened),o!==y)return;y.open=!0;for(let g of r.keys())u(y,g)}catch(g){h(g)}}function l(h,y){
if(o!==h||(a=y??a,d(),!r.size))return;for(let E of r.values())e(Fs(y))&&E.confirmation.settle(y),E.confirmation.settled&&
(E.confirmation=Ic());let g=Math.min(50*2**i,2e3)*(1-Math.random()/2);i++,s=ze(setTimeout(c,g))}async function u(h,y){let g=r.
get(y);try{if(await G(h.subscriber.subscribe(y)),h!==o)return;i=0,a=void 0,g.confirmation.settle()}catch(E){h.ended(E)}}
function m(h,y){let{listeners:g}=r.get(h)??{};for(let E of[...g??[]])g?.has(E)&&E(y)}function d(){clearTimeout(s),s=void 0;
let{subscriber:h}=o??{};o=void 0,h?.close()}function f(h,y){r.get(h)===y&&(r.delete(h),r.size?o?.open&&o.subscriber.unsubscribe(
h).catch(()=>{}):d())}function p(h){let y={listeners:new Set,confirmation:Ic()};return r.set(h,y),o?.open?u(o,h):!o&&!s&&
(i=0,a=void 0,c()),y}return{async listen(h,y){let g=r.get(h)??p(h),E=x=>y(x);g.listeners.add(E);let V=()=>{g.listeners.delete(
E)&&!g.listeners.size&&f(h,g)};try{await G(g.confirmation.promise)}catch(x){V();let qe=(e(Fs(x))?[x]:[x,a]).map(Fs).filter(
Boolean).join(", ").replace(/\.$/,""),dn=`${qe}: pub/sub is unavailable, so waiters fall back to polling`;throw new b(dn,
{hint:t(qe)})}let me=o;return x=>{V(),x&&me===o&&me?.ended(void 0)}}}}function Fs(n){let{message:e,code:t}=Object(n);return`${e||
t||""}`}function Ic(){let n=()=>{},e=new Promise((r,o)=>{n=s=>s===void 0?r():o(s)});e.catch(()=>{});let t={settled:!1,promise:e,
settle(r){t.settled=!0,n(r)}};return t}var Pf=[[/^(NOAUTH|WRONGPASS)/,"Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recr\
eate the client with the new password"],[/^NOPERM/,"Grant this user the ACL permissions +publish +subscribe +unsubscribe\
 &holdfast:*"],[/max .*(clients|connections)/,"Close some connections or raise maxclients"],[/(unknown|unsupported) command/i,
"This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter"],[/closed/i,"If a proxy does n\
ot support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients"],[/$/,"Check that Redis accept\
s another connection from this host (maxclients, URL, firewall)"]];function qc(n,e){return oo(n,e,{isRefusal:t=>/^([A-Z]+|unsupported command) /.
test(t),hintFor:t=>Pf.find(([r])=>r.test(t))?.[1]})}function so(n){return{...n,deleteIf:async(e,t,r)=>Number(await n.eval(Jt,[e],[t],r))}}var If={clock:!0,commandTimeout:!0,fair:!0,fence:!0,ifAvailable:!0,limit:!0,maxAttempts:!0,maxHold:!0,minHold:!0,mode:!0,
onEvent:!0,owner:!0,prefix:!0,renew:!0,retry:!0,signal:!0,skipIfHeld:!0,steal:!0,ttl:!0,wait:!0,waitUntil:!0},Dc=n=>n.slice(
0,4).toLowerCase();function Ne(n,e,t){let r=Object.keys(t),o=Object(e);if(r.some(m=>m in o))return;let s=Object.keys(o).
filter(m=>o[m]!==void 0);if(s.length===0)return;let i=[...r,"replicas"].map(Dc),a=m=>Object.hasOwn(If,m)||i.includes(Dc(
m)),c=typeof e=="string";if(!c&&!s.every(a))return;let l=c?"a string as its options":`the option "${s[0]}"`,u=r.length>0?
`Valid options: ${r.join(", ")}.`:"It takes only one argument.";throw new TypeError(`${n}() does not accept ${l}. ${u} P\
ass lock options such as "prefix" and "ttl" to createLocks().`)}var qf=3,Df=32,Us=class{minimum;#e;#t;#n=0;constructor(e){this.minimum=Math.max(qf,e??0),this.#e=e?0:Df,this.#t=this.minimum}get resendsLeft(){
return this.#t}get isServerDown(){return this.#t===0}onCommandStarted(){let e=Math.min(this.#n,this.#e);this.isServerDown||
this.#r(this.minimum+this.#n+e),this.#n++}onCommandEnded(){this.#n--}onResponse(){this.#r(this.minimum)}onResend(){this.#t--}#r(e){
this.#t=Math.max(this.#t,e)}},$n=class{#e;#t;#n;constructor(e,t=re){this.#e=!!e,this.#t=t,this.#n=new Us(e)}async send(e,t=ue){
let r=this.#n;r.onCommandStarted();let o=this.#e?r.minimum:r.resendsLeft,s=performance.now()+t,i;try{for(let a=0;;a++)try{
let c=await e();return r.onResponse(),c}catch(c){if(i??=c,a>=o||!this.#r(c,s))throw i;r.onResend()}}finally{r.onCommandEnded()}}#r(e,t){
return this.#n.isServerDown||performance.now()>t?!1:this.#t(e)}};function ft(n,e,t){let r=new $n(e,t);return{...n,set:(o,s,i,a)=>r.
send(()=>n.set(o,s,i,a),a),eval:(o,s,i,a)=>r.send(()=>n.eval(o,s,i,a),a)}}function MS(n,e={}){let{wakeups:t=!0,replicas:r=0}=e;if(typeof n?.call!="function")throw new TypeError(`ioredis() expect\
s an ioredis Redis or Cluster client. ${dc(n)}`);if(Ne("ioredis",e,{wakeups:!0,replicas:!0}),n.options?.keyPrefix)throw new TypeError(
`ioredis(): ${mc}`);_c("ioredis",r,("nodes"in n||!n.duplicate)&&"Use a Redis client, not a Cluster");let o={...so(ft(r?Mf(
n,r):Hs(n),1)),sharesProcess:!0};$c(n).explainTimeoutsOf(o),!r&&$f(n)&&(o.connection="single"),"nodes"in n&&(o.nodes=()=>hc(
n.nodes("master").map(Hs)));let s=()=>"nodes"in n?n.nodes("master"):[n];return t&&n.duplicate&&(o.wakeups=qc(n,i=>bc(s(),
i))),o}function $f(n){return!("nodes"in n)&&Object(n.options).autoResendUnfulfilledCommands!==!1}function Mf(n,e){return Nc(
Hs(n),e,{client:n,isClosed:()=>n.status==="end",send:t=>n.call(...t),connect:t=>kc(n,t)})}function $c(n){return Zr.of(n,
{isConnecting:()=>!!n.status&&n.status!=="ready"&&n.status!=="end",commandTimeout:Object(n.options).commandTimeout,failsWholeQueue:e=>Object(
e).name==="MaxRetriesPerRequestError",watch(e,t){let r=()=>t(n.stream?.errored);return n.on?.("ready",e),n.on?.("close",
r),()=>{n.off?.("ready",e),n.off?.("close",r)}}})}var Ff={SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function Hs(n){let e=Ds(
n);function t(r){if(n.status==="end")return Promise.reject(Dn());r[0]=Ff[r[0]],e();let o=r;return"nodes"in n&&n.options?.
enableAutoPipelining?Uf(n,o):n.call(...o)}return $c(n).transport(t)}async function Uf(n,e){let t=n.pipeline();t.call(...e);
let r=await t.exec(),[o,s]=r?.[0]??[new Error("the cluster did not respond")];if(o)throw o;return s}var io=()=>Math.random().toString(36).slice(2,10);function ao(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"\
no-store"}:{}}var Mc=()=>({"accept-language":`x-${io()}`}),Mn=n=>`${n} /* ${io()} */`;function Fc(n,e){let t=Object(n);if(Hf(t))return t.get(e);try{return t[e]}catch(r){if(e in t||/^(NotCapable|PermissionDenied)$/.
test(Object(r).name))throw r;return}}function Hf(n){try{return typeof n.get=="function"}catch{return!1}}var jf=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;function Wf(n){let e=Object(n),{allowHttp:t,timeout:r=1}=e,o=String(
e.url).trim(),s=typeof e.token=="string"?e.token.trim():"",i=(c,l)=>{if(!c)throw new TypeError(`upstash(): ${l}.`)};i(n,
"pass { url, token } or an @upstash/redis client");for(let c of["url","token"])i(!Object(e[c]).get,`"${c}" is a Secrets \
Store binding. Pass its value: await binding.get()`);i(/^https?:\/\/[^\s@]+$/.test(o),'"url" must be an https URL. Use U\
PSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel');let a=/^https/.test(o)||t||jf.test(o);return i(a,'http: would expo\
se the token. Use https: or set "allowHttp"'),i(/^[!#-&(-~]+$/.test(s),'"token" is empty or contains quotes or spaces. U\
se UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel'),i(r>=1,'"timeout" must be at least 1 (in milliseconds)'),{
url:o,token:s}}function Uc(n){let{url:e,token:t}=Wf(n);return(r,o=0)=>Yr(n.timeout??Math.max(ue,Math.round(o)),async s=>{
let a=await(n.fetch??fetch)(e,{method:"POST",headers:{authorization:`Bearer ${t}`,"content-type":"application/json",...Mc()},
body:JSON.stringify(r),redirect:"manual",signal:s,...ao()});return Gf(a.status,await a.text())})}function Gf(n,e){let t={};
try{t=Object(JSON.parse(e))}catch{}let{result:r,error:o}=t;if(n===200&&r!==void 0)return r;let s=n===400&&o?`${o}`:`HTTP\
 ${n}: ${o??"the response is not from Upstash"}`;throw new b(s,{definitive:!!o&&n>400&&n<500})}var Bf="#!lua flags=allow-key-locking",Kf=/shebang|unexpected symbol near '#'/i,Qf=[["UPSTASH_REDIS_REST_URL","KV_REST_A\
PI_URL"],["UPSTASH_REDIS_REST_TOKEN","KV_REST_API_TOKEN"]],Vf=["sendCommand","customCommand","send"],Yf=Object.assign((n,e)=>{
if(Object(n).replicas)throw new TypeError('upstash(): "replicas" is not supported. Use ioredis() or nodeRedis(), which c\
an send WAIT safely.');Ne("upstash",e,{});let t=n;if(typeof t?.eval=="function"&&typeof t.set=="function"){if(Vf.some(r=>r in
t))throw new TypeError("upstash() expects { url, token } or an @upstash/redis client.");return ft(zf(t),void 0,jc)}return ft(
Xf(n),void 0,jc)},{fromEnv:(n,e)=>{if(!n)throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment \
variables of the Node.js process.");let t=a=>Fc(n,a),r=a=>typeof a=="string"?a.trim():a,[o,s]=Qf.map(([a,c])=>{let l=r(t(
a))||r(t(c));if(!l)throw new TypeError(`upstash.fromEnv(): neither ${a} nor ${c} is set.`);return l}),i=Yf({...e,url:o,token:s});
return Ne("upstash.fromEnv",e,{fetch:!0,timeout:!0,subscribe:!0,allowHttp:!0}),i}});function Xf(n){let e=Uc(n);return{...n.
subscribe&&{wakeups:n.subscribe(n)},...Wc({set:(t,r,{px:o},s)=>e(["SET",t,r,"NX","PX",String(o)],s),eval:(t,r,o,s)=>e(["\
EVAL",t,String(r.length),...r,...o],s)}),...Jf(e)}}function zf(n){let e=Wc({set:(r,o,s)=>n.set(r,o,s).then(void 0,Hc),eval:(r,o,s)=>n.
eval(r,o,s).then(void 0,Hc)});return so({...e,eval:(r,o,s)=>e.eval(`
table.remove(ARGV) ${r}`,o,[...s,io()])})}function Hc(n){throw/\.map is not a function/.test(Object(n).message)?new b("t\
he response had an error instead of results, as it does under a rate limit",{kind:"rate-limited",hint:"Send fewer reques\
ts. To see the error, use upstash({ url, token }) instead of the client"}):n}function jc(n){return Jo(n)||/^Upstash/.test(
Object(n).name)||pn(n)?!1:Bt(n).kind==="unknown"}function Jf(n){let e=!0;return{async deleteIf(t,r,o){if(!e)return 0;try{
return await n(["DELEX",t,"IFEQ",r],o)}catch(s){throw/unknown command|not available/i.test(s.message)&&(e=!1),s}}}}function Wc(n){
let e=!0;return{set:n.set,async eval(t,r,o,s){if(!(e&&r.length>0&&!t.startsWith("#!")))return n.eval(t,r,o,s);try{let c=t.
startsWith(`
`)?"":`
`;return await n.eval(Bf+c+t,r,o,s)}catch(c){if(!Kf.test(c.message))throw c}let a=await n.eval(t,r,o,s);return e=!1,a}}}async function pt(n){try{return{answer:await n()}}catch(e){return{failure:S(e)}}}var Zf=10;function ht(n,e,t=1/0){let r=n.
monotonic()+t-Math.min(Zf,t/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise((l,u)=>{if(s=()=>u(new Error(
"cancelled")),i)return s();let m=a.map(()=>({})),d=a.length,f=()=>{try{let y=c(m,d);if(y==null)return;l(y)}catch(y){u(y)}
d=0},p=Math.max(0,Math.min(e,r-n.monotonic()));o=wn(n,p,()=>{let y=Te(p);for(let[g,E]of m.entries())!E.answer&&!E.failure&&
(m[g]={failure:y});d=0,f()});let h=y=>g=>{d&&(m[y]=g,d--,f())};a.forEach((y,g)=>{y.then(h(g))})})}finally{o?.cancel(),s=
void 0}},end(){i=!0,s?.()}}}function L(n,...e){return n.flatMap(({answer:t})=>t&&e.some(r=>r===t.outcome)?[t]:[])}function de(n){
return n.filter(({failure:e})=>e).length}function yt(n,e){return n.map(({left:r})=>r).sort((r,o)=>o-r||0)[e-1]??0}function Pe(n){
let e=new Map;for(let o of n)e.set(o,(e.get(o)??0)+1);let[[t,r]=[void 0,0]]=[...e].sort(([,o],[,s])=>s-o);return{value:t,
count:r}}var co=class{context;servers;majority;timeoutOf;constructor(e,t,r,o){this.context=e,this.servers=t,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,t,r,o){let s;try{return await t(async i=>{
s=ht(this.context.clock,this.timeoutOf(e),i);let a=this.servers.map((c,l)=>pt(()=>r(c,l)));return s.decide(a,(c,l)=>{let u=o(
c,l);if(!u&&!l)throw this.outage(c);return u&&{verdict:u,votes:a,seen:c}})})}finally{s?.end()}}outage(e){let{servers:t,majority:r}=this,
o=t.flatMap((c,l)=>{let u=e[l]?.failure;return u?[{...u,text:Se(u.text),hint:Kt(c,u),position:l}]:[]}),s=o.filter(({retryable:c,
endsWait:l})=>!c||l),i=s.filter(({retryable:c})=>!c),a=o.map(({text:c,position:l})=>`[${l}] ${c}`).join("; ");return new O(
{kind:"quorum",text:`${o.length} of ${t.length} servers failed: ${a}`,hint:(s[0]??o[0])?.hint??"",refused:!1,retryable:i.
length<=t.length-r,endsWait:s.length>t.length-r,errors:o.map(({text:c,position:l})=>Object.assign(new Error(c),{position:l})),
isReleasing:!0,controlFlow:o.find(({controlFlow:c})=>c)?.controlFlow})}};var ep=100,tp=1/5,np=4,rp=1/4,op=400;function sp(n){return Math.max(n*rp,Math.min(op,n/2))}var lo=class{votes;roundTrip=0;#e=0;#t;constructor(e,t,r,o){
let s=r.monotonic(),i=sp(o),a=new Promise(l=>{this.#t=wn(r,i,()=>{this.#e>=t&&l({failure:Te(i)})})}),c=l=>(l.failure||(this.#e++,
this.roundTrip=r.monotonic()-s),l);this.votes=e.map(l=>Promise.race([l,a]).then(c))}end(){this.#t?.cancel()}};function uo(n){
return L(n,"busy").map(({value:e=""})=>ve(e))}function js(n){let e=uo(n);if(Pe(e).count>n.length/2)return!0;let t=ip(n),
{count:r}=Pe(e.filter(o=>t.includes(o)));return r>0&&r+de(n)>n.length/2}function ip(n){return L(n,"busy").map(({value:t=""})=>t).
filter(tr).map(ve)}function Gc(n,{token:e,settings:t},r){let o=Math.min(ep,t.commandTimeout*tp),s=Math.max(o,2*r);return uo(
n).every(a=>e<a)?s:np*s}var Bc=({answer:n,failure:e})=>n?n.outcome==="granted":!e?.refused,Kc=({answer:n,failure:e})=>!n&&!e,Qc=n=>n.flatMap(({answer:e,
failure:t})=>e?.outcome==="granted"&&!t?[e]:[]);async function Vc(n,e,t){let r;try{return await t(o=>(r=new Ws(n,e,o),e.
waits?r.decide():r.decideWithoutWaiting(o)))}catch(o){throw r?.isReleasing?new O({...S(o),isReleasing:!0}):o}finally{r?.
rounds.end()}}var Ws=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;#s=[];constructor(e,t,r){let{clock:o}=e.context,{keys:s,
settings:i,token:a,wantsTimeLeft:c}=t;this.rounds=ht(o,e.timeoutOf(i),r),this.#e=e,this.#t={keys:s,settings:i,token:a},this.#n=
c,this.#r=ne(o),this.#o=e.servers.map(l=>l.acquire(this.#t,c)),this.#o.forEach((l,u)=>{ap(e,t,u,l)})}async decide(e=this.#o){
let{majority:t}=this.#e,r=await this.#c(e,Qc);this.#s=r;let o=Qc(r);if(o.length<t)return this.#l(this.#u(r,o.length));let s={
outcome:"granted",left:yt(o,t),fence:void 0,...this.#r};if(!this.#t.settings.fence)return s;let i=Math.max(...L(r,"grant\
ed").map(a=>a.fence));return o.filter(a=>a.fence===i).length>=t?{...s,fence:i}:this.#a(i)}async decideWithoutWaiting(e){
let{majority:t,context:r}=this.#e,o=new lo(this.#o,t,r.clock,e);try{let s=await this.decide(o.votes);if(s.outcome!=="bus\
y")return s;let i=await this.#i(o.votes);return js(i)||L(i,"granted").length===0?s:{...s,isSplitVote:!0,pause:Gc(i,this.#t,
o.roundTrip)}}finally{o.end()}}async#i(e){let t=r=>js(r)||!r.some(Kc);return t(this.#s)?this.#s:this.rounds.decide(e,r=>t(
r)?r:void 0)}#c(e,t){let{majority:r}=this.#e;return this.rounds.decide(e,(o,s)=>{let{length:i}=t(o);return i>=r||i+s<r?o:
void 0})}async#a(e){let{servers:t,majority:r,context:o}=this.#e,s=ne(o.clock),i=this.#o.map((d,f)=>pt(async()=>{let{answer:p,
failure:h}=await d,y=p?.outcome==="granted"?await t[f]?.raise(this.#t,e):p;if(h)throw new O(h);return y})),a=d=>L(d,"hel\
d").filter(f=>f.fence===e),c=await this.#c(i,a),l=a(c);if(l.length>=r)return{outcome:"granted",left:yt(l,r),fence:e,...s};
let u=this.#u(c,l.length);if(u instanceof O||u.outcome!=="spent")return this.#l(u);let m=S("the lock expired before the \
servers agreed on a fencing token");return this.#l(new O({...m,isReleasing:!0}))}#u(e,t){let{servers:r,majority:o}=this.#e;
if(de(e)>r.length-o)return this.#e.outage(e);let s=L(e,"busy"),i=e.filter(Kc).length,a=Math.max(1,o-t-i),c=this.#n?yt(s,
s.length-a+1):-1,l=Pe(uo(e).map($)).value,u=this.#n&&s.some(m=>m.left<0);return{outcome:s.length?"busy":"spent",left:c,fence:void 0,
owner:l,neverExpires:u,...this.#r}}async#l(e){let t=this.#s,r=this.#e.timeoutOf(this.#t.settings);this.isReleasing=!0;let o=[],
s=0,i=L(t,"spent").length>0;for(let[a,c]of this.#e.servers.entries()){if(!Bc(t[a]??{}))continue;s++;let l=this.#o[a],u=c.
cleanUpAfter(l,this.#t,r,Bc).then(m=>{s--,i||=m});t[a]?.answer&&o.push(pt(()=>u))}if(o.length&&await this.rounds.decide(
o,(a,c)=>c?void 0:!0),e instanceof O)throw e;return{...e,isSpent:()=>i||s>0||e.outcome==="spent"}}};async function ap({servers:n,
context:e},t,r,o){let s=n[r],{answer:i,failure:a}=await o;if(!a?.isOvertaken){if(a&&!i&&!s.isReported){let c=`quorum ser\
ver [${r}] failed: ${a.text}`,l=W(s,t.keys.name,"get a vote for lock",{...a,kind:"quorum",text:c});Ke(e,t,{during:"acqui\
re",error:l,since:t.calledAt})}s.isReported=!i}}var Yc={outcome:"free",left:-1,fence:void 0};function Xc(n,e){let{servers:t,majority:r,timeoutOf:o}=n,{clock:s}=n.context;
return{quorum:n,servers:t,check({ttl:i,fair:a,limit:c,steal:l}){if(a)throw new w('A quorum does not support "fair", beca\
use independent servers cannot agree on an order. Use a single server.');if(l||Number(c)>1)throw new w(`A quorum does no\
t support ${l?'"steal"':'"limit" or mode: "shared"'}, because independent servers cannot agree on the holders. Use a sin\
gle server.`);typeof i=="number"&&e&&i>e&&R("ttl",i,`at most the quorum's "maxTtl" (${e} ms)`)},begin:i=>({attempt:a=>Vc(
n,i,a)}),async extend(i,a,c){let{settings:l}=i,u=ne(s);function m(h){h.forEach(async(y,g)=>{let{answer:E}=await y;if(!a||
E?.outcome!=="gone"||!E.serverTime)return;let V=Math.floor(ct(a)-ns(s,u)),me=E.serverTime+V*1e3;V>0&&await t[g]?.repair(
i,a,me,o(l))})}let d=h=>{let y=L(h,"held");if(y.length>=r)return{...y[0],left:yt(y,r),...u};let g=L(h,"forced","busy","g\
one");return g.length<=t.length-r?void 0:{...L(h,"forced")[0]??L(h,"busy")[0]??g[0],...u}},{verdict:f,votes:p}=await n.decide(
l,c,h=>h.extend(i,a),d);return f.outcome==="held"&&m(p),f},async release(i,a){let c=({failure:p})=>!!p,l=(p,h)=>{let[y,g]=[
L(p,"freed").length,L(p,"gone").length];if(y>=r)return{outcome:"freed"};if(!(y+h>=r)){if(y+g>=r)return{outcome:"gone"};if(!(y+
g+h+de(p)>=r))return{outcome:L(p,"forced").length?"forced":"unrecorded"}}},u=p=>p.releaseAndSpend(i),{verdict:m,votes:d,
seen:f}=await n.decide(i.settings,a,u,l);for(let[p,h]of t.entries())f[p]?.answer||h.cleanUpAfter(d[p],i,o(i.settings),c);
return m.outcome},async query(i,a,c=!0){let l=ne(s),u=(m,d)=>{let f=lp(m,d,r,c);return f&&{...f,...l}};return(await n.decide(
i.settings,a,m=>m.query(i),u)).verdict},force:(i,a,c)=>cp(n,i,a,c),async*scan(i,a){let c=[];for(let l of t)try{yield*l.scan(
i,a),c.push({})}catch(u){c.push({failure:ae(l.transport,Object(u).cause??u)})}if(de(c)>=r)throw W(n,i,"list locks with p\
refix",n.outage(c).failure)}}}async function cp(n,e,t,r){let{servers:o,majority:s,context:i}=n,{settings:a,token:c}=e,l=ne(
i.clock),u=(x,be)=>be||de(x)>o.length-s?void 0:x,{verdict:m}=await n.decide(a,t,x=>x.query(e),u),d=m.map(({answer:x})=>x?.
outcome==="held"?x.value:void 0),f=Pe(d.filter(x=>x!==void 0)),p=f.count>=s,h=L(m,"free").length>=s,y=d.includes(c);if(h&&
!y)return"free";let g=p&&f.value===c;if(r&&!g){if(!await r(t))return y?"granted":"free";if(!p)return"busy"}let E=async(x,be)=>{
if(m[be]?.failure)throw new O(m[be].failure);let qe=d[be],dn=p&&qe!==f.value;return qe===void 0||dn?{...Yc,...l}:x.take(
e,qe)},{verdict:V}=await n.decide(a,t,E,u);return L(V,"granted","gone","free").length>=s?"granted":"busy"}function lp(n,e,t,r){
let o=L(n,"held"),{value:s="",count:i}=Pe(o.map(d=>d.value));if(i+e+de(n)<t)return Yc;if(i<t)return;let a=o.filter(d=>d.
value===s),c=a.map(d=>d.fence),l=Pe(c),u=l.count<t,m=u&&l.count+e>=t;if(!(r&&m))return{outcome:tr(s)?"kept":"held",left:yt(
a.map(up),t),fence:u?void 0:l.value,disputedFences:u?c:[],owner:$(s)}}var up=({left:n})=>({left:n<0?1/0:n});var dp=1e3,mp=64;function Gs(n){if(n.size<=dp)return;let[e]=n.keys();n.delete(e)}var fp=n=>n(1/0),Bs=({fence:n,recordTtl:e})=>n?
e:void 0,mo=class{transport;isReported=!1;#e;runner;#t;#n=new Set;#r=new Set;#o=new Map;#s=new Map;#i=new Set;#c=new WeakMap;#a;#u=0;#l=-1/0;constructor(e,t,r){
this.#t=r,this.transport=e,this.#e=t,this.runner=new Xe(e,t.clock,Nn)}#d(e,{keys:t},r){return this.runner.script(fp,e,[t.
lock,t.record],r)}#m(e,t){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),i=(this.transport.nodes?.()??
[]).length>1;this.#a!==void 0&&this.#a!==r&&!i&&(this.#l=this.#u),this.#a=r,this.#u=s;let a=Math.max(0,Math.min((Number(
o)-1)*1e3,s-this.#l));return a>=t?void 0:{kind:"unavailable",text:`it started ${Math.round(a/1e3)} s ago and may have lo\
st a lock`,hint:`Its vote counts once it has been running for "maxTtl" (${t} ms)`,refused:!1,retryable:!0}}async acquire(e,t){
let{token:r,settings:o}=e,s=this.#t??o.ttl,i={spent:!1};this.#s.set(r,i),Gs(this.#s);try{let a=await this.#d("quorum-acq\
uire",e,{token:r,ttl:o.ttl,recordTtl:Bs(o),wantsTimeLeft:t,wantsUptime:s>0});if(a.outcome!=="granted")return{answer:a};if(i.
spent&&!this.#e.closing&&ge(this.#e,e,[this]),o.fence!==!!a.fence)throw K([a.outcome]);let c=this.#m(a.run,s);return c?{
answer:a,failure:c}:{answer:a}}catch(a){return{failure:S(a)}}finally{this.#s.get(r)===i&&this.#s.delete(r)}}extend(e,t){
return this.#d("quorum-extend",e,{token:e.token,ttl:t})}raise(e,t){let{token:r,settings:o}=e,{recordTtl:s}=o;return this.#d(
"quorum-repair",e,{token:r,recordTtl:s,fence:t,ttl:void 0,deadline:void 0})}async repair(e,t,r,o){let{token:s,settings:i,
fence:a=0}=e,{background:c,cleanUps:l,closing:u}=this.#e;if(this.#n.has(s)||u||!e.usable?.())return;let m=ht(c,o),d=pt(()=>this.#d(
"quorum-repair",e,{token:s,ttl:t,recordTtl:Bs(i),fence:a,deadline:r})),f=m.decide([d],(h,y)=>y?void 0:h).catch(()=>{}),p={
until:c.monotonic()+o,done:f,settled:()=>f,end:m.end};this.#o.set(s,p),l.add(p,c.monotonic()),await f,l.delete(p),this.#o.
get(s)===p&&this.#o.delete(s)}spend(e){let t=this.#s.get(e);t&&(t.spent=!0)}async releaseAndSpend(e){let{token:t,settings:r}=e;
this.spend(t),this.#n.add(t),Gs(this.#n);let o=this.#o.get(t);if(o){let{background:a}=this.#e,c=Math.max(1,o.until-a.monotonic());
await ee(a,c,()=>o.done).catch(()=>this.#o.delete(t))}let s=e.keepFor?.()??0,i=await this.#d("quorum-release",e,{token:t,
keepFor:s,recordTtl:Bs(r)});return i.outcome==="freed"&&this.#r.add(t),Gs(this.#r),this.#r.has(t)&&i.outcome!=="forced"?
{...i,outcome:"freed"}:i}async release(e,t){return(await t(()=>this.releaseAndSpend(e))).outcome}cleanUpAfter(e,t,r,o){let{
background:s,cleanUps:i}=this.#e,a=s.monotonic(),c=new Ks(this.#e,this,{vote:e,claim:t,timeout:r,isNeeded:o});return i.add(
c,a),c.settled().then(()=>i.delete(c)),ce(t.settings.waitUntil,c.settled())}isOverloaded(){let e=this.#e.background.monotonic();
for(let t of this.#i)t.until<e&&this.#i.delete(t);return this.#i.size>=mp}async cleanUpAsPending(e){let t=this.#c.get(e.
keys);if(t!==void 0&&!await t){this.releaseAndSpend(e).catch(()=>{});return}let{ttl:o,commandTimeout:s}=e.settings,i={until:this.#e.
background.monotonic()+o+s},a=ge(this.#e,e,[this]);this.#i.add(i),this.#c.set(e.keys,a),await a,this.#i.delete(i),this.#c.
delete(e.keys)}query(e){return this.#d("quorum-query",e,{})}take(e,t){let{token:r,settings:o}=e;return this.#d("force",e,
{token:r,ttl:o.ttl,recordTtl:o.recordTtl,expected:t})}scan(e,t){return this.runner.scan(e,t)}},Ks=class{until;#e;#t;#n;#r;#o;#s=!0;constructor(e,t,r){
this.until=e.background.monotonic()+r.timeout+r.claim.settings.ttl,this.#e=e,this.#t=t,this.#n=r,this.#r=this.#i()}async#i(){
let e=this.#t,{claim:t,timeout:r,isNeeded:o}=this.#n;try{let s=await this.#c(r);if(this.#s=!1,!o(s))return!1;if(!s.answer&&
e.isOverloaded()&&(s=await this.#c(t.settings.ttl)),s.answer)return o(s)&&await ge(this.#e,t,[e]),!0;e.spend(t.token),e.
isOverloaded()||await e.cleanUpAsPending(t)}catch{}return!0}#c(e){return this.#o=ht(this.#e.background,e),this.#o.decide(
[this.#n.vote],([t],r)=>r?void 0:t)}settled(){return this.#r}end(){this.#o?.end(),this.#s&&this.#t.releaseAndSpend(this.#n.
claim).catch(()=>{})}};function YT(n,e){(!Array.isArray(n)||!n.length)&&he("The first argument of quorum()",n,"a non-empty array of adapters");
let t=n.map(Jn),r=t.length;if(new Set(t).size<r)throw new w("The same adapter was passed to quorum() twice, so it would \
have two votes. Remove the duplicate.");let o=Be(e??{},"options",["quorum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;
(!Number.isInteger(i)||i<s||i>r)&&R("quorum",i,`an integer from ${s} (the majority) to ${r}`);let a=o.timeout===void 0?void 0:
j("timeout",o.timeout,1,1/0),c=o.maxTtl===void 0?void 0:j("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,revision:Le,
open:l=>{ir(l);let u=t.map(m=>new mo(m,l,c));return Xc(new co(l,u,i,a),c)}}}var gt=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,t){super(`Another caller failed\
 to compute ${JSON.stringify(e)}.`,t),this.lockName=e}static[Symbol.hasInstance](e){return Object(e).name==="SingleFligh\
tError"&&Object(e).code==="FAILED"}};var fo=class{sharesFailures;longestPause;joins;after;failuresAfter;callsAtLastRead;callsAtLastBusy;#e;constructor({sharesFailures:e,
longestPause:t,joins:r,after:o,calls:s}){this.sharesFailures=e,this.longestPause=t,this.joins=r,this.after=o,this.failuresAfter=
o===0?void 0:o,this.#e=s}onRequest(){this.callsAtLastRead=this.#e()}onBusy(){this.callsAtLastBusy=this.callsAtLastRead}onFence(e){
this.failuresAfter??=e,this.after??=e}};var pp={..._n,...vs};function po({transport:n,clock:e}){return new Xe(n,e,pp)}function Fn(n){return{...n,outcome:"served"}}var hp=2,ho=class{#e;#t;#n;#r;#o;#s=!1;#i=!1;#c=0;#a;constructor(e,t,r){this.#r=
e,this.#e=t,this.#t=po(t.runner),this.#n=r}get tag(){return this.#e.tag&&":0"}get longestPause(){return this.#a?.longestPause??
1/0}#u=e=>{this.#a&&e===Dt||(e&&this.#c++,this.#s=!0,this.#i=!1,this.#r.wake())};leave(){return this.#o?.delete(this.#u),
this.#o=void 0,this.#a?.leave?.()}async attempt(e){if(!this.#a||this.#s)return this.#l(e);let t=await this.#a.attempt(e);
if(t.outcome!=="granted")return t;let r=await this.#l(e);return r.outcome==="busy"?{...r,outcome:"spent"}:r}async#l(e){let t=this.#r,
{keys:r,settings:o,token:s,wantsTimeLeft:i,waits:a}=t,{sharesFailures:c,after:l,failuresAfter:u}=this.#n;a&&this.tag&&o.
fair!==!1&&(this.#o??=this.#e.channels.listen(yr(r.lock),this.#u)),this.#s=!1,this.#n.onRequest();let m=await this.#t.script(
e,"flight-acquire",hr(r),{token:s,ttl:o.ttl,recordTtl:o.recordTtl,wantsTimeLeft:i,resultsAfter:l,failuresAfter:c?u:void 0}),
{outcome:d,fence:f}=m;if(d==="kept"&&this.#i&&this.#o?.resubscribe(t),this.#i=!1,d==="kept"||d==="failed")return Fn(m);if(d===
"granted"&&!f)throw K([d]);return d==="granted"||d==="spent"?{...m,outcome:d}:this.#d(m,{wantsTimeLeft:i})}#d(e,{wantsTimeLeft:t}){
let r=this.#n;if(r.onBusy(),r.onFence(e.fence??0),r.joins)return Fn(e);let o=e.outcome==="flying";o&&this.#m&&(this.#a??=
this.#e.begin(this.#r)),this.#a&&this.#r.wake();let s={...e,outcome:"busy",neverExpires:t&&e.left<0};return o&&(s.pause=
this.#f()),s}get#m(){let{sharesProcess:e,wakeups:t}=this.#e.transport,r=!e&&!t?.independent;return!!this.#o&&(r||this.#c>=
hp)}#f(){let e=this.#o;if(e?.subscribe(this.#r),!!e?.isSubscribed)return this.#i=!this.#s&&!this.#a,Math.min(e.heartbeat,
this.#n.longestPause)}};var yp=n=>n(1/0),gp={replies:{outcomes:["free"]}},yo=class{#e;#t;#n;constructor(e,t){this.#e=e,this.#t=e.quorum,this.#n=
t}begin(e){let t=this.#e.begin(e);return{attempt:r=>this.#r(e,t,r)}}async#r(e,t,r){let{context:o}=this.#t,{keys:s,settings:i,
token:a}=e,c=this.#n;c.onRequest();let l=await(c.after===void 0?this.#s(e,r):this.#i(e,r)).catch(()=>{});if(l)return l;let u=await t.
attempt(r);if(u.outcome==="busy"&&c.onBusy(),u.outcome!=="granted"||c.after===void 0)return u;let m;try{m=await this.#i(
e,r)}catch(d){throw ge(o,{keys:s,settings:i,token:a}),new O({...S(d),isReleasing:!0})}return!m||m.result===void 0&&c.callsAtLastBusy===
void 0?u:(ge(o,{keys:s,settings:i,token:a}),m)}#o({runner:e},t,{keys:r},o,s){return po(e).script(yp,t,hr(r),o,s)}async#s(e,t){
let{majority:r}=this.#t,o=a=>this.#o(a,"flight-query",e,{wantsFence:!0},gp),s=a=>{let c=a.flatMap(({answer:l})=>l?.fence??
[]);return c.length<r?void 0:{lastFence:Math.max(...c)}},{lastFence:i}=(await this.#t.decide(e.settings,t,o,s)).verdict;
this.#n.onFence(i)}async#i(e,t){let{servers:r,majority:o}=this.#t,s=m=>this.#o(m,"flight-query",e,{wantsFence:!1}),i=(m,d)=>{
let f=m.flatMap(({answer:g})=>g?.fence?[g]:[]),p=({fence:g})=>f.filter(E=>E.fence===g).length,[h]=f.sort((g,E)=>p(E)-p(g)),
y=h?p(h):0;if(y>=o)return{found:h};if(!(y+d>=o)){if(de(m)>r.length-o)throw this.#t.outage(m);return{}}},{found:a}=(await this.#t.
decide(e.settings,t,s,i)).verdict,c=this.#n,l=a?.fence??0;if(a?.outcome==="kept"&&l>(c.after??0))return Fn(a);let u=c.sharesFailures&&
l>(c.failuresAfter??1/0);return c.onFence(l),a?.outcome==="failed"&&u?Fn(a):void 0}async publish(e,{value:t,ttl:r},o){let{
majority:s}=this.#t,i={token:e.token,resultTtl:r,result:t},a=c=>this.#o(c,"flight-store",e,i).catch(l=>{throw sr(S(l),t)});
await this.#t.decide(e.settings,o,a,(c,l)=>{let u=L(c,"held").length;if(u>=s)return c;if(!(u+l>=s)){if(u+de(c)>=s)throw this.#t.
outage(c);return c}})}};var wp=1e3;function Ys({began:n,settings:e}){return n+e.wait-Math.min(wp,e.wait/4)}var Qs=class{leader;retrying=new Set;failing=new Set;waitersLike(e){
return e.sharesFailures?this.failing:this.retrying}share(e){if(e)for(let t of"text"in e?[this.retrying,this.failing]:[this.
failing]){for(let r of t)r(e);t.clear()}}},zc=new WeakMap;function Jc(n){let e=zc.get(n)??new Vs(n);return zc.set(n,e),e}
var Vs=class{calls=0;#e;#t=new Map;constructor(e){this.#e=e}async joinOrLead(e,t,r){let o=Ys(t);for(await void 0;;){let s=this.#t.
get(e)??new Qs;this.#t.set(e,s);try{if(this.#e.closing)throw Z();let i=o-this.#e.clock.monotonic(),{leader:a}=s;if(!a)return this.#n(
e,s,t,r);if(i<=0)return r();let c=await kp(this.#e,t.settings,i,s.waitersLike(t));t.sawHolder(s.leader?.holder??a.holder);
let l=bp(t,c);if(l)return l}catch(i){throw this.#r(e),i}}}async#n(e,t,r,o){let s=!0,i=l=>{if(!s)return;s=!1,t.leader=void 0,
t.share(l);let u=this.#t.get(e)??t;if(this.#t.set(e,u),u!==t)for(let m of[...t.retrying,...t.failing])m(void 0);this.#r(
e)},a=()=>{s&&this.#t.get(e)===t&&this.#t.delete(e)};t.leader=r;let c;try{return c=await o({resign:i,stopAdmitting:a}),c}finally{
i(c)}}#r(e){let t=this.#t.get(e);if(!t||t.leader)return;let[r]=t.retrying.size?t.retrying:t.failing;r?r(void 0):this.#t.
delete(e)}};function bp(n,e){if(e&&!(n.number>(e.lastCallServed??1/0))){if("text"in e)return{text:e.text,fence:e.fence};
if("thrown"in e&&n.sharesFailures)return{thrown:n.errorFor(e.thrown)}}}async function kp(n,{signal:e},t,r){let o=()=>{},
s=new Promise(a=>{o=a});r.add(o);let{clock:i}=n;try{return await Vt(n,e,i.monotonic()+t,a=>ee(i,t,()=>s,a).catch(()=>{}))}finally{
r.delete(o)}}var Ep=5e3,Sp=1,go=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r,o){let{store:s,clock:i}=e,
{quorum:a}=s;this.#e=e,this.#t=t,this.#n=o,this.#r=Jc(e),this.#o=a?s:void 0,this.#s=o.share??(a?.servers??[s]).every(({transport:c})=>c?.
sharesProcess),this.settings=r,this.began=i.monotonic(),this.number=++this.#r.calls}get holder(){return this.#i?.holder}sawHolder(e){
e&&(this.#i={holder:e})}get sharesFailures(){return this.#n.sharesFailures}errorFor(e){return e instanceof gt?e:new gt(this.#t.
name,{cause:e})}async run(e){let{decode:t,accept:r,fresh:o}=this.#n,s=o?void 0:0;for(;;){let i=await this.#a(e,s);if("th\
rown"in i)throw i.thrown;if("result"in i)return i.result;if("text"in i){let a=await t(i.text);if(await r(a))return a}this.#c&&
this.sawHolder(this.holder??{}),s=i.fence}}get#c(){return this.settings.wait>0&&this.#e.clock.monotonic()>Ys(this)}#a(e,t){
let r=o=>this.#u(e,t,o);return!this.#s||t===void 0?r():this.#r.joinOrLead(`${t} ${this.#t.lock}`,this,r)}async#u(e,t,r){
let o=this.#l(t),s=this.#o&&new yo(this.#o,o),i=this.#d(o,s);this.#i=i;let a=await i.run();if(a.outcome==="served")return this.#m(
a,o);let c=te.granted(this.#e,i,a);this.sawHolder({owner:this.settings.owner}),c.signal().addEventListener("abort",()=>r?.
resign());let u=t!==0?{ttl:Sp,value:_a(a.fence)}:void 0,{outcome:m,stored:d}=await this.#f(e,c,u,r);m.lastCallServed=this.#r.
calls;let f=()=>c.signal().aborted?void 0:d;s?await this.#p(s,c,f()):c.result=f;let p=await c.releaseQuietly();if(p&&"te\
xt"in m)throw xr(p,m.result);return s||(this.isUnconfirmed=!c.isFreed),m}#l(e){let{sharesFailures:t,pause:r}=this.#n,s=this.#s&&
!this.#o&&this.settings.wait>0&&e===void 0;return new fo({sharesFailures:t,longestPause:r,joins:s,after:e,calls:()=>this.#r.
calls})}#d(e,t){let{store:r,clock:o}=this.#e,s=c=>Math.min(Sr(c,this.settings,o),e.longestPause),i={begin:c=>new ho(c,r,
e)},a={calledAt:this.began,holder:this.holder,store:t??i};return new Ve(this.#e,this.#t,{...this.settings,retry:s},a)}#m(e,t){
let r=e.fence;return e.result!==void 0?{text:e.result,fence:r,lastCallServed:t.callsAtLastRead}:t.joins?{fence:r}:{thrown:new gt(
this.#t.name),lastCallServed:t.callsAtLastBusy}}async#f(e,t,r,o){let{encode:s,decode:i,ttlOf:a,sharesFailures:c}=this.#n,
l=t.fence,u=d=>el(t,W(this.#e.store,this.#t.name,"store the result of",d)),m=dt(t);t.onEnd=()=>o?.stopAdmitting();try{let d=await e(
m),f=await s(d);Ge(f,1/0)||he('The result of "encode"',f&&Object(f),"a well-formed string");let p={text:f,fence:l,result:await i(
f)},h=a(d);return h===0?{outcome:p,stored:r}:{outcome:p,stored:{ttl:h,value:La(l,f),refused:u,instead:r}}}catch(d){return{
outcome:{thrown:vr(d,t.signal())},stored:c?{ttl:Ep,value:Ca(l),refused:u}:void 0}}finally{t.onEnd=void 0}}async#p(e,t,r){
if(!r)return;let{store:o,clock:s}=this.#e,{commandTimeout:i}=this.settings,a=Math.min(t.until,s.monotonic()+i);try{await ye(
{store:o,clock:s,name:this.#t.name,commandTimeout:i,until:a},"store the result of",c=>e.publish(t,r,c))}catch(c){el(t,c),
this.isUnconfirmed=!0,await this.#p(e,t,r.instead)}}};function el(n,e){n.emit({type:"failed",during:"release",error:e})}var nl=["keep","encode","decode","onFailure","fresh","accept","share"],wo=30*864e5,tl=1e3,Tp=n=>n===void 0?"":JSON.stringify(
n),Rp=n=>n===""?void 0:JSON.parse(n);function rl(n){let{keep:e,encode:t=Tp,decode:r=Rp,onFailure:o="retry",fresh:s=!1,accept:i=()=>!0,
share:a,...c}=Object(n);o!=="retry"&&o!=="fail"&&R("onFailure",o,'"retry" or "fail"');for(let[f,p]of Object.entries({encode:t,
decode:r,accept:i}))typeof p!="function"&&R(f,p,"a function");for(let[f,p]of Object.entries({fresh:s,share:a??!0}))typeof p!=
"boolean"&&R(f,p,"a boolean");if(c.fence===!1)throw new w("singleFlight does not support fence: false, because it orders\
 results by fencing token.");if(c.fair===!0)throw new w("singleFlight does not support fair: true. All waiters get the s\
ame result, so remove the option.");let l=o==="fail",u=typeof e=="function"?void 0:xp(e),m=Math.min(u===void 0?tl:(u||wo)/
2,l?tl:wo);return{encode:t,decode:r,accept:i,fresh:s,share:a,sharesFailures:l,ttlOf:f=>u??Op(e(f)),pause:m}}function Op(n){
return Number.parseFloat(`${n}`)<0?0:Math.min(wo,j("keep",typeof n=="number"?Math.floor(n):n,0,1/0))}function xp(n){if(n===
void 0)throw new w('"keep" is required: how long to cache the result, such as "5m" (at most 30 days).');return kr("keep",
n),j("keep",n,0,wo)}var vp='Every caller gets the result. To skip the work instead, use request() with "skipIfHeld".';async function GR(n,e,t,r){
return jt("singleFlight",t,["skipIfHeld","ifAvailable"],vp),await ol(n,e,t,r).result}async function BR(n,e,t){let r={keep:0,
encode:()=>"",decode:()=>{}},{call:o,result:s,store:i}=ol(n,e,{...t,...r,fresh:!0,share:!1},()=>{});if(await s,!o.isUnconfirmed)
return;let a=S("the release was not confirmed");throw W(i,e,"delete the result of",{...a,hint:"Call deleteResult again"})}
function ol(n,e,t,r){let{context:o,settingsFor:s,keysFor:i,watch:a}=ar(n,"singleFlight");if(typeof t=="function")throw new w(
'Options with "keep" go before the callback: singleFlight(locks, name, { keep: "5m" }, compute).');typeof r!="function"&&
R("compute",r,"a function");let c=rl(t),l=s({...t,fence:!0},{renews:!0,extraOptions:nl});if(l.limit>1||l.steal)throw new w(
'singleFlight does not support "limit", "mode" or "steal", because one caller computes the result for all.');let u=new go(
o,i(e),l,c),m=a?a(e,r,d=>u.run(d)):u.run(r);return{call:u,result:ce(l.waitUntil,m),store:o.store}}var sl=`Add to your wrangler configuration, in wrangler.jsonc

"durable_objects": { "bindings": [{ "name": "LOCKS", "class_name": "LocksObject" }] },
"exports": { "LocksObject": { "type": "durable-object", "storage": "sqlite" } }
// If it has "migrations", add to those instead of "exports": { "tag": "locks", "new_sqlite_classes": ["LocksObject"] }

or, only if the project has no wrangler.jsonc or wrangler.json, in wrangler.toml

[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"

[exports.LocksObject]
type = "durable-object"
storage = "sqlite"
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,Js=`${sl}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,Ap=`The class needs SQLite storage, and a deployed class cannot change its storage. Export LocksObject under a second \
name and use that name below. ${sl}
`,zs=1e3,Xs=n=>({hint:n,definitive:!0,retryAfter:1/0}),Lp=[[/free tier/i,{hint:"Wait until midnight UTC or upgrade to th\
e paid plan",definitive:!0}],[/Too many (API requests|subrequests)/i,Xs("Acquire fewer locks per invocation, or raise th\
e subrequest limit of this Worker")],[zt.pattern,Xs(zt.hint)],[/depth limit exceeded/i,Xs("Route this request through fe\
wer Workers and Durable Objects")],[/^Worker ".*" not found/,{hint:"Also run wrangler dev for the Worker in the binding'\
s script_name",definitive:!0}],[/serialize object of type "(Js)?RpcPromise"/,{hint:"Pass the binding itself to the adapt\
er, as in durableObject(env.LOCKS), and not a stub",definitive:!0}],[/not declared to use SQLite/,{hint:Ap}],[/overloaded/i,
{hint:'Too many callers are contending for this lock. Decrease "wait" or spread them over more locks',retryAfter:zs}],[/too much load/i,
{hint:"Create fewer new locks at a time",retryAfter:zs}],[/^internal error/,{hint:`Try again later. If every call fails,\
 the Worker does not export the class. ${Js}`}]];function Zs(n){return Lp.find(([e])=>e.test(n))?.[1]??{hint:"Try again \
later"}}function ei({message:n,retryable:e,overloaded:t}){let{retryAfter:r=t?zs:void 0,...o}=Zs(n);throw new b(n,{...o,retryAfter:r,
marks:{retryable:e,overloaded:t}})}function il(n){let{retryAfter:e,definitive:t,marks:r}=De(n);return e||t?!1:Object(r).
retryable??re(n)}var al=([n,e],[t,r])=>e-r||(n<t?-1:n>t?1:0),Zt=class{#e;#t;constructor(e="[]"){this.#e=JSON.parse(e).sort(al),this.#t=new Map(
this.#e)}get size(){return this.#e.length}score(e){return this.#t.get(e)}rank(e){let t=this.score(e);return t===void 0?-1:
this.#n(r=>al(r,[e,t])<0)}at(e){return this.#e.at(e)}slice(e){return this.#e.slice(e)}countUpTo(e){return this.#n(([,t])=>t<=
e)}set(e,t){this.delete(e),this.#t.set(e,t),this.#e.splice(this.rank(e),0,[e,t])}delete(e){let t=this.rank(e);return t>=
0&&this.#e.splice(t,1),this.#t.delete(e)}deleteRange(e,t){let r=this.#n(([,s])=>s<e),o=this.#e.splice(r,this.countUpTo(t)-
r);for(let[s]of o)this.#t.delete(s);return o.length}toJSON(){return this.#e}#n(e){let[t,r]=[0,this.size];for(;t<r;){let o=t+
r>>>1;e(this.#e[o])?t=o+1:r=o}return t}},Cp=/\[("[^"\\]*(?:\\.[^"\\]*)*")/g;function*cl(n="[]"){for(let[,e=""]of n.matchAll(
Cp))yield JSON.parse(e)}var en=(n,e)=>n.getSorted?.(e)??new Zt(n.get(e));function bo(n,e,t,r){t.size?n.setSorted?n.setSorted(e,t,r):n.set(e,JSON.
stringify(t),r):n.delete(e)}function ll(n,e){let t=Math.floor(n)*1e3;return e>=t&&e<t+999?e+1:t}function k(n,e=-1,t="",r=""){return[n,e,t,`=${$(r)??""}`]}function ko([n,e,t,r],o){return[n,e,t,r,o]}var ti=class n{lastFence;#e;constructor(e,t){this.lastFence=e,this.#e=t}get text(){return this.lastFence+this.#e}get isFull(){
return this.#e.length>=bn}get allowsFastGrant(){return this.text===""||this.lastFence.length===se&&this.#e[0]===T}markOf(e){
let t=this.#e.indexOf(N(e));return t<0?void 0:this.#e[t-1]}fenceOf(e){return e.length>=23&&this.#e.startsWith(T+N(e))?this.
lastFence:""}withFence(e){return new n(e,this.#e)}withGrant(e,t){let r=this.#e.replaceAll(T,F).slice(0,ie);return new n(
String(t),r).withFirst(e,T)}withSpent(e){let t=this.#e[0]===T?We:0,r=this.#e.slice(t,t+ie-We);return new n(this.lastFence||
"0",this.#e.slice(0,t)+F+N(e)+r)}withFirst(e,t){return new n(this.lastFence,t+N(e)+this.#e)}withMark(e,t){return this.#t(
e,t+N(e))}without(e){return this.#t(e,"")}#t(e,t){let r=this.#e.indexOf(N(e));return r<0?this:new n(this.lastFence,this.#e.
slice(0,r-1)+t+this.#e.slice(r+23))}};function U(n=""){let e=n.search(/\D|$/);return new ti(n.slice(0,e),n.slice(e))}function Un(n,e,t,r,o){
let s=n.time(),i=Math.max(Number(t.lastFence)+1,s);if(i>Number.MAX_SAFE_INTEGER)throw new Error("ERR the last fence of t\
his name is too large");return n.set(e,t.withGrant(r,i).text,Math.ceil((i-s)/1e3)+Number(o)),String(i)}function Eo(n,[e,t],r,{token:o,ttl:s,recordTtl:i}){let a=r===o?n.pttl(e):Number(s),c="";if(i!==""){let l=U(n.get(t)),u=l.
markOf(o);if(!u)c=Un(n,t,l,o,i);else if(r!==void 0&&u===T)c=l.lastFence;else return k("spent")}return r!==o&&n.set(e,o,a),
k("granted",a,c)}var So=(n,[e],[t="",r])=>n.get(e)!==void 0?null:(n.set(e,t,Number(r)),"OK"),tn=(n,e,t)=>{let[r]=e,{token:o,
wantsTimeLeft:s}=t,i=n.get(r);if(i===void 0||Me(i,o))return Eo(n,e,i,t);let a=nr(i)?"relayed":"busy";return k(a,s==="1"?
n.pttl(r):-1,"",i)},To=(n,[e,t],{token:r,ttl:o})=>{let s=n.get(e);return Me(s,r)?(o&&n.prolong(e,Number(o)),s!==r&&n.set(
e,r,n.pttl(e)),k("held",o?Number(o):n.pttl(e))):U(n.get(t)).markOf(r)===oe?k("forced",-1,"",s):s!==void 0&&s!=="."+r?k("\
busy",-1,"",s):k("gone",-1,"",s)},ul=(n,[e,t],{token:r,ttl:o,recordTtl:s,fence:i})=>{if(n.get(e)!==r)return k("gone");n.
prolong(e,Number(o));let a=U(n.get(t));return Number(a.lastFence)<Number(i)&&n.set(t,a.withFence(i).text,Math.max(n.pttl(
t),Number(s))),k("held",Number(o))},Ie=(n,[e,t],{token:r,keepFor:o,recordTtl:s})=>{let i=n.get(e);if(Me(i,r))return o===
"0"?n.delete(e):n.set(e,"."+r,Number(o)),k("freed");if(i==="."+r)return k("freed");let a=U(n.get(t)),c=a.markOf(r);return c===
oe?k("forced"):c||!s?k("gone"):(n.set(t,a.withSpent(r).text,Math.max(n.pttl(t),Number(s))),k(a.isFull?"gone":"unrecorded"))};
function ni(n,e,t="",r="",o=""){if(!Fe(t))return;let s=xn(o)!==void 0;!s&&Fe(r)||n.publish(yr(e),s?pr:Dt)}var dl=(n,[e,t],{
token:r,ttl:o,recordTtl:s,expected:i})=>{let a=n.get(e),c=U(n.get(t));if(a===r)return k("granted",n.pttl(e),c.lastFence);
if(a===void 0)return k("gone");if(a!==i)return k("busy",-1,"",a);let l=Fi(a);l&&(c=c.without(l).withFirst(l,$e(a)?F:oe));
let u=Un(n,t,c,r,s);return ni(n,e,a),n.set(e,r,Number(o)),k("granted",Number(o),u)},_p=(n,[e,t],{wantsValue:r})=>{let o=n.
get(e);if(o===void 0)return k("free");let s=n.pttl(e);if(r==="1")return["held",s,"",`=${o}`];if($e(o))return k("kept",s);
let i=Ot(o);return i?k("shared",s,i):k("held",s,U(n.get(t)).fenceOf(ve(o)),o)},ml=(n,e,t)=>{let r=_p(n,e,t);return e[2]?
ko(r,en(n,e[2]).countUpTo(pe)):r},ri=(n="")=>n.slice(0,-1).replace(/\\(.)/gs,"$1"),fl=(n,e,{pattern:t})=>{let r=ri(t);return[
"=0",...n.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]};var Np=45e3,Hn=class{#e;#t;members;constructor(e,t){if(this.#e=e,this.#t=t,this.members=en(e,t),!e.hasSubscriber)return;
let r=Math.floor(e.time()/1e3)+_t;for(let[o]of this.members.slice(this.length))e.hasSubscriber(o)&&this.members.set(o,r)}get length(){
return this.members.countUpTo(pe)}score(e){return this.members.score(e)}save(e=this.#e.pttl(this.#t)){bo(this.#e,this.#t,
this.members,e)}slackFor(e,t){let{queueSlack:r}=this.#e;if(!r)return 0;let o=this.members.size-this.length-(this.score(e)===
void 0?0:1);return Math.max(0,Math.min(o*r,kn-t))}canSkipHeartbeat(e,t,r){if(this.#e.hasSubscriber?.(e))return this.#e.pttl(
this.#t)>Np;if(this.slackFor(e,t)===0)return!1;let o=(this.score(e)??0)-r;return o>t&&o<En}remove(...e){let t=this.members.
size;for(let r of e)this.members.delete(r);this.members.size!==t&&(this.length||this.members.deleteRange(-1/0,1/0),this.
save())}};function pl(n){let[,e,t]=/^(\S+) (.*)$/s.exec(n)??[];return e&&t?{address:e,token:t,id:N(t)}:void 0}function*Ro(n){
for(let e of cl(n)){let t=pl(e);t&&(yield t)}}var Ze=class{queue;now;entry;token;record;mark;#e;#t;#n;constructor(e,t,{token:r,
recordTtl:o,address:s}){this.#e=e,this.#t=t,this.#n=o,this.queue=new Hn(e,t[2]??""),this.now=Math.floor(e.time()/1e3),this.
token=r,this.entry=`${s} ${r}`,this.record=U(e.get(t[1])),this.mark=this.record.markOf(r)}recordGrant(e){return Un(this.#e,
this.#t[1],this.record,e,this.#n)}dequeue(){this.queue.remove(this.entry,N(this.token))}first(){let e=[],t;for(let r=0;r<
Pt&&!t;r++){let[o=""]=this.queue.members.at(r)??[],s=pl(o);if(!s)break;let{address:i,token:a,id:c}=s,l=Math.floor((this.
queue.score(i)??0)-this.now);l>0&&l<En&&!e.includes(i)&&!this.record.markOf(c)?t={entry:o,address:i,token:a,id:c,left:l}:
e.push(o,c)}return this.queue.remove(...e),t&&this.#e.queueSlack&&t.address!==t.id&&(t.left=Math.min(t.left,_t)),t}wake(e,t=""){
e&&e.address!==e.id&&this.#e.publish(e.address,e.id+t)}handOver(){let e=this.first();if(!e||e.token===this.token)return;
this.queue.remove(e.entry,e.id);let t=this.recordGrant(e.token);return this.#e.set(this.#t[0],"?"+e.token,e.left),this.wake(
e,` ${t}`),"?"+e.token}enqueue(e,t,r){let{address:o,entryTtl:s,waited:i}=r;if(!s)return k("busy",t,"",e);let{queue:a,entry:c,
now:l}=this,u=Number(s),m=a.score(c)===void 0,d=m||!a.canSkipHeartbeat(o,u,l),f=o===N(this.token)?0:Nt;a.members.set(o,l+
u+a.slackFor(o,u)+f),m&&this.#r(i),d&&a.save(Sn);let p=a.members.rank(c);if(Mi(e))return["handed",t,"",`=${e}`,p];let h=p>
0||$e(e)||nr(e);return ko(k(h?"waiting":"watch",t,"",e),p)}#r(e){let{members:t,length:r}=this.queue;t.deleteRange(pe+1,this.
now);let o=this.now-Ct-Number(e),s=e||!r?0:t.at(r-1)?.[1]??0;t.set(this.entry,Math.max(s+1,o))}},hl=(n,e,t)=>{let[r]=e,{
token:o,ttl:s,waited:i,fair:a}=t,c=n.get(r);if(c===void 0&&(!i&&!a))return Eo(n,e,c,t);if(Me(c,o))return Eo(n,e,c,t);let u=new Ze(
n,e,t);if(u.mark)return u.dequeue(),k("spent");if(c===void 0&&(c=u.handOver()),c!==void 0)return u.enqueue(c,n.pttl(r),t);
u.dequeue();let m=u.recordGrant(o);return n.set(r,o,Number(s)),k("granted",Number(s),m)};function oi(n,e,t,r){let[o]=e,s=n.
get(o),i=Pp(n,e,t);return Me(s,t.token)&&ni(n,o,s,n.get(o),r),i}var Pp=(n,e,t)=>{let[r,,o=""]=e;if(!(n.pttl(o)!==-2))return Ie(
n,e,t);let{token:i,keepFor:a,address:c,nextToken:l,nextTtl:u}=t,m=Me(n.get(r),i),d=new Ze(n,e,t),[f]=d.queue.members.at(
0)??[];if(d.dequeue(),!(m&&a==="0"))return(m||f===d.entry)&&d.wake(d.first()),Ie(n,e,t);let{record:h}=d;return h.allowsFastGrant&&
n.time()>Number(h.lastFence)&&!h.markOf(l)&&f===`${c} ${l}`?(d.queue.remove(f),n.set(r,l,Number(u)),Number(d.recordGrant(
l))):d.handOver()?k("freed"):Ie(n,e,t)};function yl(n,e){return String(Number(U(n.get(e)).lastFence)||n.time())}var gl=(n,e,t)=>{let[r,o,s=""]=e,{token:i,failuresAfter:a,
resultsAfter:c}=t,{fence:l="",kind:u,text:m}=xn(n.get(s))??{},d=p=>p!==""&&Number(l)>Number(p);if(u==="="&&d(c))return["\
kept",-1,l,`=${m}`];if(u==="!"&&d(a))return["failed",-1,l,"="];let f=tn(n,[r,o],t);return f[0]==="granted"?(u==="!"&&n.delete(
s),f):(c===""?f[2]=yl(n,o):u&&(f[2]=l),f[0]==="relayed"&&Fe(i)&&Fe(n.get(r))&&(f[0]="flying"),f)},wl=(n,[,e,t=""],{wantsFence:r})=>{
if(r==="1")return["free",-1,yl(n,e),"="];let{fence:o="",kind:s,text:i}=xn(n.get(t))??{};return s?[s==="="?"kept":"failed",
-1,o,`=${i}`]:["free",-1,"","="]},bl=(n,[e,,t=""],{token:r,resultTtl:o,result:s})=>{let i=bs(n.get(t)),a=bs(s);return i===
a?["held",-1,"","="]:i>a||n.get(e)!==r?["gone",-1,"","="]:(n.set(t,s,Number(o)),["held",-1,"","="])};var kl=(n,e,t)=>{let[r,o,s,i]=tn(n,e,t);return r==="granted"||r==="spent"?[r,o,s,i]:["busy",o,"",`=${n.get(e[0])}`]},El=(n,e,t)=>{
let r=To(n,e,t);return r[0]==="gone"&&(r[2]=String(n.time())),r},Sl=(n,[e,t],r)=>{let{token:o,ttl:s,recordTtl:i,fence:a,
deadline:c}=r,l=U(i?n.get(t):""),u=l.markOf(o),m=n.time(),d=u===Lt||u===oe;if(n.get(e)===void 0&&s&&!d&&m<=Number(c)&&n.
set(e,o,Number(s)),n.get(e)!==o)return k("gone");if(!i)return k("held",n.pttl(e));let f=Number(l.lastFence),p=Math.max(Number(
a),f);if(u!==T||f<p){let h=Math.max(0,Math.ceil((p-m)/1e3));n.set(t,l.without(o).withGrant(o,p).text,h+Number(i))}return k(
"held",n.pttl(e),String(p))},Tl=(n,e,t)=>{let[,r]=e,{token:o,recordTtl:s}=t,i=Ie(n,e,t);if(!s)return i;let a=U(n.get(r)),
c=a.markOf(o);return(c===T||c===F)&&n.set(r,a.withMark(o,Lt).text,n.pttl(r)),i},Rl=(n,[e,t])=>{let r=n.get(e);if(r===void 0)
return k("free");let o=U(n.get(t)).fenceOf(r);return["held",n.pttl(e),o,`=${r}`]};var Ip=n=>J(n)>1?J(n):0,jn=class{#e;#t;#n;#r;#o;held;#s;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.
held=e.get(t),this.#s=Ot(this.held),this.#o=en(e,r)}get isShared(){return this.#s!==void 0}scoreOf(e){return this.#o.score(
e)}stateOf(e){if(this.held==="?"+e)return"holding";let t=this.scoreOf(e);return t?t>this.#r?this.isShared?"holding":"los\
t":t%1===It-1?"lost":"ended":"unknown"}holdFor(e,t){this.#o.set(e,this.#r+t)}markLost(e){this.#o.set(e,It-this.#r)}markReleased(e){
this.#o.set(e,-this.#r)}removeExpired(){let e=this.#r-Re;this.#o.deleteRange(-e,e)>0&&this.save(this.#e.pttl(this.#n))}save(e){
bo(this.#e,this.#n,this.#o,e)}activeCount(){return this.#o.size-this.#o.countUpTo(this.#r)}longest(){return this.#o.slice(
this.#o.size-Math.min(this.activeCount(),qt)).reverse()}timeUntilPermit(e){if(this.activeCount()<e)return;let[,t]=this.#o.
at(-e);return Math.floor(t-this.#r)}setExpiry(){let[,e=0]=this.#o.at(-1)??[],t=Math.max(0,Math.ceil(e)-this.#r);this.#s&&
t>0&&this.#e.set(this.#t,Wi(this.#s),t),this.save(t+Re)}open(e,t,r){for(let[o]of this.longest())this.markLost(o);return this.#o.
deleteRange(this.#r+Tn,1/0),this.#s=r,this.#i(e.token,t),this.grantPermit(e,t)}grantPermit(e,t){let{token:r}=e;return Number.
isInteger(this.scoreOf(r))||this.#i(r,t),e.dequeue(),this.admitWaiters(e),this.setExpiry(),k("granted",this.scoreOf(r)-this.#r,
this.#s)}#i(e,t){this.removeExpired(),this.holdFor(e,t)}admitWaiters(e){for(let t=0;t<ur;t++){let r=e.first();if(!r||r.token===
e.token)return!0;let o=this.scoreOf(r.token)===void 0;if(o&&this.activeCount()>=Ip(r.token))return!1;e.queue.remove(r.entry,
r.id),o&&(this.holdFor(r.token,r.left+Tn),e.wake(r,` ${this.#s}`))}return!1}};function Ol(n,e,t){let r=new Ze(n,e,t),o=new jn(
n,e[0],e[3]??"",r.now);return{script:r,holders:o}}var xl=(n,e,t)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=t,{script:c,
holders:l}=Ol(n,e,t),{held:u}=l;if(u==="?"+o)return c.mark===T?l.open(c,Number(s),c.record.lastFence):l.open(c,Number(s),
c.recordGrant(o));if(l.stateOf(o)==="holding")return l.grantPermit(c,Number(s));if(l.scoreOf(o)!==void 0||c.mark)return c.
dequeue(),k("spent");if(u===void 0&&!(!i&&!a)&&(u=c.handOver()),u===void 0)return l.open(c,Number(s),c.recordGrant(o));let d=n.
pttl(r);if(!l.isShared)return c.enqueue(u,d,t);let f=J(o);return l.admitWaiters(c)&&l.activeCount()<f?l.grantPermit(c,Number(
s)):(l.setExpiry(),c.enqueue(u,l.timeUntilPermit(f)??d,t))},vl=(n,[e,t],{token:r,ttl:o})=>{let s=Math.floor(n.time()/1e3),
i=new jn(n,e,t,s),a=i.scoreOf(r)??0;return i.held===void 0?k("gone"):a<=s?k("busy"):i.isShared?o?(a<s+Number(o)&&(i.holdFor(
r,Number(o)),i.setExpiry()),k("held",Number(o))):k("held",Math.floor(a-s)):k("forced")},Al=(n,e,t)=>{let[r]=e,{token:o,keepFor:s,
forced:i}=t,{script:a,holders:c}=Ol(n,e,t),l=c.stateOf(o),u=l==="holding",m=a.queue.members.rank(a.entry)===0;return c.removeExpired(),
a.dequeue(),(u?i==="1":l==="lost")?c.markLost(o):c.markReleased(o),u&&c.isShared&&s!=="0"&&c.holdFor("."+o,Number(s)),u&&
(!c.isShared||c.activeCount()===0)?(a.handOver()||n.delete(r),c.save(Re),k("freed")):(u&&c.admitWaiters(a),(s!=="0"||m)&&
a.wake(a.first()),c.setExpiry(),k(qp(l,c.held)))};function qp(n,e){return n==="holding"?"freed":n==="ended"?"gone":n==="\
lost"&&e!==void 0?"forced":"unrecorded"}var Ll=(n,[e,,,t=""])=>{let r=Math.floor(n.time()/1e3);return new jn(n,e,t,r).longest().
map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};function C(n,e){return(t,r,o)=>e(t,r,q(n,o))}function Cl(n,e){return(t,r,o)=>{let[s]=r,{releaseList:i,resultTtl:a,result:c}=Ma(
o),{token:l}=q("release",i);return t.get(s)===l&&t.set(r.at(-1),c,Number(a)),e(t,r,q(n,i),c)}}var nn={acquire:C("acquire",
tn),extend:C("extend",To),release:C("release",Ie),force:C("force",dl),query:C("query",ml),scan:C("scan",fl),join:C("join",
ul),"queue-acquire":C("queue-acquire",hl),"queue-release":C("queue-release",oi),"shared-acquire":C("shared-acquire",xl),
"shared-extend":C("shared-extend",vl),"shared-release":C("shared-release",Al),"shared-query":C("shared-query",Ll),"quoru\
m-acquire":C("quorum-acquire",kl),"quorum-extend":C("quorum-extend",El),"quorum-repair":C("quorum-repair",Sl),"quorum-re\
lease":C("quorum-release",Tl),"quorum-query":C("quorum-query",Rl),"flight-acquire":C("flight-acquire",gl),"flight-query":C(
"flight-query",wl),"flight-store":C("flight-store",bl),"result-release":Cl("release",Ie),"result-queue-release":Cl("queu\
e-release",oi)};var _l=n=>n?`${Date.now()-Ct-Number(n)}`:"";function si(n){return(e,t,[r="",o="",s="",i="",a="",c="",l=""])=>{let u=Ye(n,
{token:r,ttl:o,recordTtl:s,address:i,entryTtl:a,waited:_l(c),fair:l}),m=nn[n](e,t,u),[d,f,,p,h]=m;if(h===void 0)return m;
let y=new Hn(e,t[2]).score(`${i} ${r}`);return h?["waiting",h,"",p,y]:[d==="watch"?"watch":"next",f,"",p,y]}}async function Nl(n,e){
let{token:t,ttl:r,recordTtl:o,address:s,entryTtl:i,waited:a,fair:c,...l}=q("queue-acquire",n),u=await e([t,r,o,s,i,_l(a),
c,`${Nt}`]);if(!Array.isArray(u)||u.length<5)return u;let[m,d,,f]=u,p=m==="watch"?"watch":"waiting";return f.startsWith(
`=${"?"}t`)&&(p="handed"),m==="waiting"?[p,-1,"",f,d]:[p,d,"",f,0]}var Dp={acquire:"acquire/1",extend:"extend/1",release:"release/1",force:"force/1",query:"query/1",join:"join/1","queue-a\
cquire":"line-acquire/2","queue-release":"line-release/1","shared-acquire":"shared-acquire/2","shared-extend":"shared-ex\
tend/1","shared-release":"shared-release/1","shared-query":"shared-query/1","flight-acquire":"flight-acquire/1","result-\
release":"release-leaving/1","result-queue-release":"line-release-leaving/1"},Pl=Object.entries(Dp),Il=new Map([["set/1",
So],["line-acquire/1",si("queue-acquire")],["shared-acquire/1",si("shared-acquire")],...Pl.map(([n,e])=>[e,nn[n]])]),ql=new Map(
Pl.map(([n,e])=>[Nn[n],e]));var Dl=3e5,$p=1,Oo=class{#e;#t=[];#n=0;#r=0;constructor(e){this.#e=e,e.blockConcurrencyWhile(async()=>{this.#r=await e.storage.
getAlarm()??0})}transaction(e){this.#t=[];let t=this.#r;try{let r=this.#e.storage.transactionSync(e);for(let[o,s]of this.#t)
try{o.send(s)}catch{}return r}catch(r){throw this.#r=t,r}}time(){return this.#n=ll(Date.now(),this.#n),this.#n}#o(e){let t=this.#e.
storage.kv.get(e);return t&&Date.now()<=t[1]?t:void 0}get(e){return this.#o(e)?.[0]}set(e,t,r){let o=Date.now();this.#e.
storage.kv.put(e,[t,o+r]),this.setAlarmBy(o+r+Dl,1/0)}delete(e){this.#e.storage.kv.delete(e)}pttl(e){let t=this.#o(e);return t?
t[1]-Date.now():-2}prolong(e,t){let r=this.#o(e);r&&Date.now()+t>r[1]&&this.set(e,r[0],t)}keys(){return[...this.#e.storage.
kv.list()].map(([e])=>e).filter(e=>this.#o(e))}#s(e){return this.#e.getWebSockets(e).filter(({readyState:t})=>t===$p)}hasSubscriber(e){
return this.#s(e).length>0}publish(e,t){let r=this.#s(e);for(let o of r)this.#t.push([o,t]);return r.length}isNotified(e){
return this.#t.some(([,t])=>t.startsWith(e))}setAlarmBy(e,t=e+1e3){this.#r>Date.now()&&this.#r<=t||(this.#r=e,this.#e.storage.
setAlarm(e))}async empty(){let e=[...this.#e.storage.kv.list()].map(([,r])=>r[1]),t=Math.max(0,...e)+Dl;if(t>Date.now())
return this.setAlarmBy(t);this.#r=0,await this.#e.storage.deleteAlarm(),await this.#e.storage.deleteAll()}};var Mp=3e3,xo=class{#e;#t;constructor(e,t){this.#e=e,this.#t=new Oo(this.#e)}async fetch(e){let{pathname:t,searchParams:r}=new URL(
e.url),o=t.slice(1);if(o==="listen/1")return this.#r(r.get("channel")??"");let s=Il.get(o);if(!s)return ii(`the Durable \
Object does not support ${o} because it runs an older version of holdfast`,"Deploy the Worker that exports LocksObject t\
o 100% of its traffic","unknown-operation");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(()=>this.#n(
s,i,a)))}catch(c){let{message:l}=c;return/SQLITE_TOOBIG/.test(l)?ii("ERR max size exceeded: the value is over a Durable \
Object's size limit per key"):ii(l,Zs(l).hint)}}#n(e,t,r){let[o]=t,[s]=r,[i]=Ro(this.#t.get(H+o)),a=e(this.#t,t,r),[c]=Ro(
this.#t.get(H+o));if(!c)return a;let l=s?.startsWith(c.id)||this.#t.isNotified(c.id);return c.id!==i?.id&&!l&&this.#t.publish(
c.address,c.id),this.#t.setAlarmBy(Date.now()+Math.max(this.#t.pttl(o),0)+1),a}#r(e){let{0:t,1:r}=new WebSocketPair;return this.#e.
acceptWebSocket(r,[e]),new Response(null,{status:101,webSocket:t})}async alarm(){let e=this.#t.keys().find(r=>r.startsWith(
H));if(!e)return this.#t.empty();let t=this.#t.pttl(e.slice(H.length));this.#t.transaction(()=>{if(this.#t.setAlarmBy(Date.
now()+(t<0?Mp:t+1)),!(t>=0)){for(let{address:r,id:o}of Ro(this.#t.get(e)))if(this.#t.publish(r,o))return}})}webSocketClose(e){
e.close()}};function ii(n,e,t){return Response.json({error:n,hint:e,kind:t},{status:400})}async function $l(n,e){let t=!1,r=()=>{};function o(c){t||n(c)}function s(){let c=new AbortController;return r=()=>c.abort(),
e(o,c.signal)}function i(c){return new Promise(l=>{let u=setTimeout(l,Math.min(250*2**c,3e4)*(1-Math.random()/2));r=()=>l(
clearTimeout(u))})}async function a(c){await c;for(let l=0;!t;){if(await i(l),t)return;let u=await s().catch(()=>{});o(""),
l=u?0:l+1,await u?.closed}}return a((await s()).closed),()=>{t=!0,r()}}var kx=xo,Fp=3e4,ai="Check that the binding's class_name is the LocksObject class from holdfast/durable-object";function Ex(n,e={}){
if(typeof n?.idFromName!="function")throw new TypeError(`durableObject(): the Durable Object binding is missing. ${Js}`);
Ne("durableObject",e,{locationHint:!0});let{locationHint:t}=e;async function r(c,l,u){let d=await n.get(n.idFromName(c),
t?{locationHint:t}:void 0).fetch(`http://holdfast/${l}`,u).catch(y=>{if(/does not export a fetch/.test(y.message))throw le(
y.message,ai);if(pn(y))throw new b(y.message,{hint:ai});return ei(y)});if(d.status===404||d.status===405)throw le(`HTTP ${d.
status}`,ai);if(d.status===200||d.status===101)return d;d.status!==400&&ei(new Error(await d.text?.()||`HTTP ${d.status}`));
let{error:f,hint:p,kind:h=Up(f)}=await d.json();throw new b(f,{definitive:!0,hint:p,kind:h})}async function o(c,l,u){let m=JSON.
stringify([l,u]);return(await r(l[0],c,{method:"POST",body:m})).json()}let s=!1;async function i(c,l,u){try{if(!s)return await o(
c,l,u)}catch(m){if(De(m).kind!=="unknown-operation")throw m;s=!0}return Nl(u,m=>o(c.replace("/2","/1"),l,m))}return ft({
server:"The Durable Object",redisErrors:!1,set:(c,l,{px:u})=>o("set/1",[c],[l,`${u}`]),async eval(c,l,u){let m=ql.get(c);
if(m?.endsWith("/2"))return i(m,l,u);if(m)return o(m,l,u);throw l.length?Ml("ERR a Durable Object can only run holdfast'\
s own scripts"):Ml("each lock has its own Durable Object, so locks cannot be listed","Keep track of your lock names your\
self")},wakeups:{interval:Fp,independent:!0,listen:(c,l,u="")=>$l(l,async(m,d)=>{let f=`listen/1?channel=${encodeURIComponent(
c)}`,p=(await r(u,f,{headers:{upgrade:"websocket"}})).webSocket;return p.accept(),p.addEventListener("message",({data:h})=>m(
h)),d.aborted&&p.close(),d.addEventListener("abort",()=>p.close()),{closed:new Promise(h=>p.addEventListener("close",()=>h()))}})}},
void 0,il)}var Up=n=>n.startsWith("the object does not know")?"unknown-operation":void 0,Ml=(n,e)=>new b(n,{definitive:!0,
hint:e});var Fl="0123456789abcdef";function rn(n){let e=new TextEncoder().encode(n),t=new Uint8Array(e.length*2);for(let r=0;r<e.
length;r++){let o=e[r];t[2*r]=Fl.charCodeAt(o>>4),t[2*r+1]=Fl.charCodeAt(o&15)}return new TextDecoder().decode(t)}var vo=n=>n.
map(e=>JSON.stringify(e)).join(", ");var D={login:"Check the username and password",otherTable:'Another table has this name. Choose a different one with the \
"table" option',tooLarge:"Use a shorter lock name or a smaller result",closed:"Close the locks before closing their clie\
nt",connections:"Close some connections or raise the connection limit",quotas:"Check the quotas of your plan"},wt=n=>`Ch\
eck that this is a supported version of ${n}, and that the lock table is unaltered`,Ao=[[/Too many (API requests|subrequests)/i,
'Decrease "wait", or raise the subrequest limit of this Worker'],[/exceeded the .*quota/,D.quotas,"permanent"],[/HTTP (error! )?status:? 40[13]/,
"Check the token","permanent"],[/HTTP (error! )?status:? 404/,"Check the URL","transient"]];function v(n){let{code:e="",
originalCode:t,errno:r,cause:o,meta:s}=Object(n),i=s?.driverAdapterError??s??o;return i&&v(i)||`${t??(e==="ERR_POSTGRES_\
SERVER_ERROR"?r:e)}`}var bt=(n,e=v(n))=>`${e} ${Y(n)}`;function on(n,e,t=bt(n)){let[,r,o]=e.find(([s])=>s.test(t))??[];return r?
o==="permanent"?le(Y(n),r):new b(Y(n),o==="transient"?{hint:r,definitive:!1}:{hint:r,kind:o,definitive:!0}):n}var Hp=10,Ul="a transaction is open on this connection",Hl="Give the locks a connection of their own",ci=()=>A(Ul,Hl);function et(n){
return(...e)=>e.every(t=>typeof Object(n)[t]=="function")}function tt(n,e){let t=()=>n.open!==!1&&(n.isTransaction||n.inTransaction||
/[TE]/.test(n.getTransactionStatus?.()??""));return async(r,o)=>{if(t())throw ci();let s=e(r,o);if(!(s instanceof Promise))
return s;let i=await s;if(t())throw new b(Ul,{hint:Hl});return i}}function Wn(n,e){let t=[],r=0;return async(o,s)=>{++r>
n&&await new Promise(i=>t.push(i));try{return await e(o,s)}finally{r--,t.shift()?.()}}}var Lo=n=>Wn(1,n);function Co(n){
let e=performance.now();return async(t,r)=>(performance.now()-e>Hp&&(await jp(),e=performance.now()),n(t,r))}function jp(){
return new Promise(n=>{if(typeof MessageChannel!="function")return void setTimeout(n);let{port1:e,port2:t}=new MessageChannel;
e.addEventListener("message",()=>n(e.close())),e.start(),t.postMessage(void 0)})}var Wl="this user SELECT, INSERT, UPDATE and DELETE on the lock table",Gl=/^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|OPEN_AS_READONLY|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) |\(errno: 165 /,
Wp=/^HANDSHAKE_SSL_ERROR .*(self.signed|unable to (verify|get)|certificate has expired|does not match certificate)/,Gp='\
Set "ssl" in the pool, because mysql2 ignores "ssl-mode" in a URL',Bp=/^ER_(LOCK_DEADLOCK|CHECKREAD|TRANSACTION_ROLLBACK_DURING_COMMIT)$/,
Kp=[[/account is locked/i,"Unlock the account"],[/^ER_MUST_CHANGE_PASSWORD/,"Change this user's password, which has expi\
red"],[/^ER_ACCESS_DENIED/,`${D.login}, and set "ssl" in the pool if the server requires TLS`],[/^(PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED|ER_SECURE_TRANSPORT_REQUIRED) /,
Gp],[/^HANDSHAKE_NO_SSL_SUPPORT /,'Enable TLS on the server, or remove "ssl" from the pool'],[Wp,`Check the server's TLS\
 certificate. To trust its CA, set "ssl.ca" in the pool`],[/^HANDSHAKE_SSL_ERROR .*(unsupported protocol|protocol version)/,
"Use a TLS version that the server supports"],[/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/,"Check the pool's database nam\
e, and that this user may access it"],[/^ER_TABLEACCESS_DENIED/,`Grant ${Wl}`],[/^ER_BAD_FIELD/,D.otherTable],[/Pool is closed/,
D.closed],[Gl,"Connect to the primary, in a session that is not read-only","transient"],[/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/,
D.connections,"transient"],[/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /,wt("MySQL or MariaDB"),"permanent"]],
li=n=>Gl.test(bt(n)),jl=n=>v(n)==="ER_TABLEACCESS_DENIED_ERROR",Bl={isBusy:n=>Bp.test(v(n)),isMissing:n=>v(n)==="ER_NO_S\
UCH_TABLE",isWriteRefused:n=>jl(n)||li(n),creationRefusal(n,e){let t=`Create the lock table as a user that has permissio\
n:

${e}
Then grant ${Wl}`;return jl(n)?A(Y(n),t):void 0},explain:n=>on(n,Kp)};var Qp=1e4,Vp=16e3,Kl={inTransaction:1,autocommit:2},Ql="Give the locks a pool of their own";function Yl(n){let e=async(o,s)=>{
let i=await n.checkOut();try{i.isUntouched||await zp(i);let a=Xp(o,s);a.length>Vp&&await Jp(i,a);let c=Zp(await ui(i,a));
return i.release({isClean:!0}),c}catch(a){if(Yp(a)?i.replace():i.release({isClean:!1}),v(a)==="ER_DUP_ENTRY")return[];throw a}},
{database:t,connections:r}=n;return{dialect:"mysql",database:t,query:Wn(r,e),sharesProcess:!0,connections:r}}function Yp(n){
if(n instanceof b)return!1;let{sqlState:e="08"}=Object(n);return e.startsWith("08")||li(n)||v(n)==="ER_MUST_CHANGE_PASSW\
ORD"}function Xp(n,[...e]){return n.replace(/`[^`]*`|\?/g,t=>t==="?"?`x'${rn(e.shift())}'`:t)}function ui(n,e){return G(
n.send(e),Qp).catch(t=>{let{message:r,code:o,sqlState:s}=t;throw Object.assign(new Error(r.replace(/ near '.*/s,"")),{code:o,
sqlState:s})})}async function zp(n){let{serverStatus:e}=Object(await ui(n,"DO 0"));if(!(e&Kl.autocommit))throw A("autoco\
mmit is off on this connection",`${Ql}, with "SET autocommit = 1" on each connection`);if(e&Kl.inTransaction)throw A("a \
connection was returned to the pool with an open transaction",Ql)}async function Jp(n,e){let[{size:t}]=await ui(n,"SELEC\
T @@max_allowed_packet AS size LIMIT 1");if(!(e.length+256<Number(t)))throw new b(`the row of this lock is too large for\
 max_allowed_packet (${t} bytes)`,{hint:"Use a smaller result, or raise max_allowed_packet to more than twice its size",
kind:"too-large",definitive:!0})}var Vl=n=>n!=="0"&&n!=="OFF";function Zp(n){if(!Array.isArray(n))return n.affectedRows?
[{outcome:"written"}]:[];let{read_only:e="0",innodb_read_only:t="0"}=n[0]??{};if(Vl(e)||Vl(t))throw Object.assign(new Error(
"the server is read-only"),{code:"ER_READ_ONLY_MODE"});return n}var eh={rowsAsArray:!1,nestTables:!1,typeCast:n=>new TextDecoder("utf-8",{ignoreBOM:!0}).decode(n.buffer()??void 0)},Xl=new WeakMap;
function zl(n){let e=[n,Object(n).pool].find(r=>et(r)("getConnection","promise","escapeId"));if(!e)return;let t=Xl.get(e)??
new di(e);return Xl.set(e,t),t}var di=class{database;connections;#e;#t=new WeakSet;#n;#r;constructor(e){this.database=e.
config.connectionConfig.database,this.connections=e.config.connectionLimit||10,this.#e=e,e.on("connection",t=>this.#r?.add(
t)),e.on("release",t=>{t===this.#n?this.#t.add(t):this.#t.delete(t)}),e.on("enqueue",()=>{this.#t=new WeakSet})}checkOut(){
return new Promise((e,t)=>{this.#e.getConnection((r,o)=>{if(r)return t(r);if(this.#i(o))return e(this.#o(o));this.#s(o),
e(this.checkOut())})})}#o(e){return{isUntouched:this.#t.delete(e),send:t=>new Promise((r,o)=>{e.query({sql:t,...eh},(s,i)=>s?
o(s):r(i))}),release:t=>this.#c(e,t),replace:()=>this.#s(e)}}#s(e){this.#i(e)&&(this.#r=new WeakSet),e.destroy(),e.stream?.
destroy()}#i(e){return this.#r?.has(e)??!0}#c(e,{isClean:t}){t&&(this.#n=e),e.release(),this.#n=void 0}};function Bn(n){return new b(`the client returned ${n} in an unexpected format`,{hint:"Give the locks a client that does \
not transform its results",retryAfter:1/0})}function sn(n){if(!Array.isArray(n))throw Bn("a result");return n}function nt(n,...e){
let t=Object(n),r=e.map(o=>Object.hasOwn(t,o)?o:Object.keys(t).find(s=>s.toLowerCase()===o));if(r.every(o=>o!==void 0))return r.
map(o=>t[o]);if(Array.isArray(n)&&n.length>=e.length)return n.slice(0,e.length);throw Bn("a row")}function Gn(n){if(typeof n==
"object"||!/^-?\d+$/.test(String(n)))throw Bn("a number");return Number(n)}function th(n){let e=t=>Array.isArray(t)&&typeof t[0]==
"string"&&Number.isFinite(t[1]);try{let t=typeof n=="string"&&n.startsWith("{")&&JSON.parse(n);if(t&&Object.values(t).every(
e))return t}catch{}throw Bn("the state of a lock")}function _o(n){let[e,t,r,o,s,i]=nt(n,"time","version","revision","fen\
ce","state","applied");return{time:Gn(e),version:Gn(t),reservedAt:Gn(r),fence:Gn(o),lives:Number(Object(n).lives),state:th(
s),isApplied:Gn(i)===1}}function Jl(n){if(n===void 0)return"conflict";let[e]=nt(n,"outcome");if(e==="guarded")return"blo\
cked";if(e==="written"||e==="conflict")return e;throw Bn("the outcome of a write")}var nh=`SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`,rh=80,oh=1e3,sh=1e3,
ih=/^(?!08)\d\w{4}$/,ah=/^(42|0A)/;function ch(n,e){return ih.test(v(n))?!1:re(n)?e>=sh:!0}var No=class{#e;#t=new Map;query;constructor(e,t){
this.#e=e,this.query=Wn(t,(r,o)=>this.#n(r,o))}async#n(e,t){let[r]=t;this.#t.size&&(await this.#r(),this.#o(r));let o=performance.
now();try{return await this.#e(e,t)}catch(s){let i=performance.now();throw ch(s,i-o)&&this.#t.set({text:e,key:r,sentAt:o,
failedAt:i},""),s}}async#r(){let e=[...this.#t.keys()],t=performance.now(),r=await this.#e(nh,[]).catch(s=>ah.test(v(s))?
[]:Promise.reject(s)),o=sn(r).map(s=>nt(s,"text","age","event").map(String));for(let s of e){let[i,a]=[t-s.failedAt,performance.
now()-s.sentAt+oh],c=s.text.slice(0,rh),[,,l]=o.find(([u="",m])=>u.includes(c)&&Number(m)>=i&&Number(m)<=a)??[];l?this.#t.
set(s,l):this.#t.delete(s)}}#o(e){let t=new Set([...this.#t.keys()].map(o=>o.key));if(t.size<2&&!t.has(e))return;let r=[
...this.#t.values()].find(Boolean)??"unknown";throw new b(`earlier statements timed out and are still running (wait even\
t: ${r})`,{hint:"Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock\
 table"})}};var lh="This transaction has ended. Await every statement inside the callback and remove any COMMIT or ROLLBACK, or run \
the statements under the lock without transaction().",Zl=String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`,uh=new RegExp(
`^${Zl}(?:commit|rollback)${Zl}$`,"i"),eu=()=>{};function an(n){Object(n).off?.("error",eu).on("error",eu)}var Po=()=>Object.
assign(new Error(lh),{code:"HF002"});function mi(n,e){let t="open",r=(s,...i)=>{let{text:a,sql:c}=Object(s),l=uh.test(a??
c??s);if(!l&&t!=="open")return Promise.reject(Po());let u=n[e](s,...i);return l?(t="ending",u?.then(m=>(t="ended",m))):u};
function o(s,i){if(i==="release")return()=>{};let a=i===e?r:Reflect.get(n,i);return typeof a=="function"?a.bind(n):a}return{
lent:new Proxy(n,{get:o}),hasEnded:()=>t==="ended"}}async function fi(n,e){let t=await new Promise((s,i)=>n.connect((a,c)=>(an(
c),a?i(a):s(c)))),{lent:r,hasEnded:o}=mi(t,"query");try{return await e(r)}finally{t.release(!o())}}var pi="holdfast:echo",dh=1500,mh=6e5,Io="LISTEN receives no notifications on this connection",fh="Behind a transaction \
pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";function tu(n,e){return ru(n,e,({message:t,
ended:r})=>{let o=new n.Client(n.options);o.on("notification",({channel:a,payload:c})=>t(a,c)),o.on("error",r),o.on("end",
()=>r(new Error("the connection was closed")));let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(`${a}\
 "${c.replaceAll('"','""')}"`)),s);return{opened:s,subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().catch(
()=>{})}}})}function nu(n,e){return ru(n,e,({message:t})=>{let r=new Map;async function o(s){let i=r.get(s);r.delete(s),
await(await i)?.unlisten()}return{opened:Promise.resolve(),subscribe(s){let i=!1;function a(){i&&t(s,""),i=!0}let c=n.listen(
s,l=>t(s,l),a);return r.set(s,c),c},unsubscribe:o,close:()=>{Promise.allSettled([...r.keys()].map(o))}}})}function ru(n,e,t){
let r=0;return oo(n,({message:s,ended:i})=>{if(Date.now()<r)throw new Error(Io);let a=()=>{},c=new Promise(m=>{a=m}),l=t(
{ended:i,message(m,d){m!==pi?s(m,d):d&&a()}});async function u(){await l.opened,await l.subscribe(pi),await e(`NOTIFY "${pi}\
", 'echo'`,[]),await G(c,dh).catch(()=>{throw r=Date.now()+mh,new Error(Io)})}return{...l,opened:u(),close(){a(),l.close()}}},
{isRefusal:s=>s===Io,hintFor:s=>s===Io?fh:"Check that PostgreSQL accepts another connection from this host"})}var ou=1e4,ph='Check that the database is running, and set "connectionTimeoutMillis" on the pool, which can otherwise st\
ay stuck after a failover',hh=/26000|42P05|0A000/,su=n=>Object(n).rows??n;function iu(n){an(n);let e=new Map,t=n.options?.
query_timeout??ou,r=async(a,c)=>{if(e&&!e.has(a)){let l=[...a].reduce((u,m)=>(u*31+m.charCodeAt(0))%281474976710656,0);e.
set(a,`holdfast_${l.toString(36)}`)}try{return(await n.query({name:e?.get(a),text:a,values:c,query_timeout:t})).rows}catch(l){
if(!hh.test(v(l)))throw l;return e=void 0,(await n.query({text:a,values:c,query_timeout:t})).rows}},o=n.options?.max,{query:s}=new No(
r,o??1/0),i=n.options?.connectionTimeoutMillis?void 0:ph;return{dialect:"postgres",query:s,sharesProcess:!0,connections:o,
advice:i,wakeups:tu(n,s)}}function au(n){return{dialect:"postgres",query:Lo(qo(n).query),sharesProcess:!0}}function cu(n){
let e=async(r,o)=>{try{return await n.unsafe(r,o,{prepare:o.length>0})}catch(s){throw re(s)&&await new Promise(i=>setTimeout(
i,1)),s}},t=n.listen&&nu(n,e);return{dialect:"postgres",query:e,sharesProcess:!0,connections:n.options?.max,wakeups:t}}function lu(n){
return{dialect:"postgres",query:(t,r)=>Yr(ou,o=>n.query(Mn(t),r,{fetchOptions:{...ao(),signal:o}}).then(su))}}function uu(n){
return{dialect:"postgres",query:Co(qo(n).query)}}function du(n){let{manager:e}=Object(n),t="createQueryRunner"in n?n:e?.
dataSource??e?.connection;if(!/postgres/.test(t?.options.type))throw new TypeError("database() supports TypeORM only wit\
h PostgreSQL. For SQLite use node:sqlite or better-sqlite3.");return{dialect:"postgres",query:async(o,s)=>{let i=t.createQueryRunner();
return i.query(o,s).finally(()=>i.release())},sharesProcess:!0,connections:t.options.poolSize??10}}function qo(n){return an(
n),{dialect:"postgres",query:tt(n,async(t,r)=>su(await n.query(t,r)))}}var mu=({time:n,reservedAt:e})=>e!==0&&Math.abs(n/1e3-Math.abs(e))<1e3;var Do="holdfast_locks",fu="holdfast.locks";var gh={1:"SQLITE_ERROR",11:"SQLITE_CORRUPT",13:"SQLITE_FULL",19:"SQLITE_CONSTRAINT",20:"SQLITE_MISMATCH",23:"SQLITE_AUT\
H"},pu=/SQLITE_BUSY|database (table )?is locked/,wh=[[/file is not a database/,"Check the database name"],[/no such column/,
D.otherTable],[/TOOBIG|too big/,D.tooLarge,"too-large"],[/readonly database/,"Open the file for writing"],[/database (connection )?is not open|CLIENT_CLOSED|Client is closed/,
D.closed],[pu,"Another connection is writing to this file. Keep its transactions short","transient"],[/D1 DB is overloaded/,
"Send fewer queries to this database","transient"],[/free tier daily/,"Wait until midnight UTC or upgrade to the paid pl\
an","permanent"],[zt.pattern,zt.hint,"permanent"],[/maximum (DB size|account storage)|\bSQLITE_FULL/,"Delete some data o\
r raise the storage limit","permanent"],...Ao,[/^BLOCKED /,D.quotas,"transient"],[/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/,
wt("SQLite"),"permanent"],[/\bSQLITE_ERROR\b/,wt("SQLite"),"transient"],[/\bSQLITE_CORRUPT/,"If this persists, restore t\
he database file from a backup","transient"]],hi=n=>bt(n,gh[Object(n).errcode%256]),$o={isBusy:n=>pu.test(hi(n)),isMissing:n=>/no such table/.
test(hi(n)),explain:n=>on(n,wh,hi(n))};var Kn="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)",Mo=n=>`CAST(x'${rn(n)}' AS text)`;function hu(n=Do){
if(!/^[a-z_][a-z\d_]*$/.test(n))throw new TypeError(`database(): table may only contain lowercase letters, digits and _,\
 but got ${Se(JSON.stringify(n))}.`);let e=`"${n}"`,t=[`CREATE TABLE IF NOT EXISTS ${e} (
  key text PRIMARY KEY,
  version integer NOT NULL CONSTRAINT "this lease is not the last one of its lock" CHECK (version > 0),
  revision integer NOT NULL,
  fence integer NOT NULL,
  expires integer NOT NULL,
  lives integer NOT NULL,
  state text NOT NULL
)`,`CREATE INDEX IF NOT EXISTS "${n}_lives" ON ${e} (lives)`],r="version, revision, fence, expires, lives, state",o="RET\
URNING 'written' AS outcome",s=`INSERT INTO ${e} (${r}, key) VALUES (?, 0, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING ${o}`,i=u=>`\
UPDATE ${e} SET ${u} WHERE key = ? AND version = ? AND revision = ? ${o}`,a=i(`(${r}) = (?, 0, ?, ?, ?, ?)`),c=i("(versi\
on, revision, fence, expires, state) = (?, 0, ?, ?, ?)"),l=`${Kn} * 1000 AS time, coalesce(version, 0) AS version, coale\
sce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(state, '{}') AS state, 0 AS applied, lives`;return{errors:$o,schema:`${t.join(`;\

`)};
`,create:t,read:`SELECT ${l} FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,onPrimary:u=>u,reserve:u=>{let[m,d]=u==="preempt\
ing"?["-","OR revision > 0"]:["",""];return`UPDATE ${e} SET revision = ${m}${Kn}
WHERE key = ? AND (abs(${Kn} - abs(revision)) >= ${1e3} ${d}) RETURNING ${l}`},write:(u,{from:m,version:d,fence:f,expires:p,
lives:h,state:y})=>{let g=!!m.version&&m.lives===h,E=[d,f,p,...g?[]:[h],JSON.stringify(y),u].map(String);return m.version?
[g?c:a,[...E,`${m.version}`,`${m.reservedAt}`]]:[s,E]},list:`SELECT key FROM ${e} WHERE instr(key, ?) = 1 AND expires >=\
 ${Kn}`,sweep:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e} WHERE lives < ${Kn} LIMIT 100)`,guard:({keys:u,fence:m})=>`\
INSERT INTO ${e} (key, ${r}) SELECT '', 0, 0, 0, 0, 0, '' WHERE ${u.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${u.map(Mo).join(", ")}) AND fence = ${m})`}}var gi=n=>n.startsWith("SELECT"),Fo=n=>({dialect:"sqlite",query:Co(n),sharesProcess:!0});function yu(n){return async(e,t)=>{
try{return await n(Mn(e),t)}catch(r){if(re(r)||S(r).isRateLimited)throw r;return n(Mn(e),t)}}}function gu(n){return Fo(tt(
n,(e,t)=>{let r=wu(n,e);return t.length?r.all(...t):[r.run()]}))}function wu(n,e){let t=n.prepare(e);if(!(t instanceof Promise))
return t;throw t.catch(()=>{}),A("this client prepares statements asynchronously","Use node:sqlite, better-sqlite3 or @l\
ibsql/client")}function bu(n){return Fo(tt(n,(e,t)=>n.all(e,t)))}function ku(n){let e=yu((t,r)=>n.all(t,r));return{dialect:"\
sqlite",query:tt(n,e)}}function Eu(n){return{dialect:"sqlite",query:yu(async(e,t)=>(await n.execute({sql:e,args:t})).rows)}}
function wi(n){let e=(t,r)=>n.prepare(t).bind(...r);return{dialect:"sqlite",isBinding:!0,query:async(t,r)=>(await e(t,r).
all()).results}}function Su(n){let{query:e}=wi(n);async function t(r,o){let[s]=/"\w+"/.exec(r)??[],i=[n.prepare(`DELETE \
FROM ${s} WHERE 0`),n.prepare(r).bind(...o)];return(await n.batch(i))[1]?.results}return{dialect:"sqlite",isBinding:!0,query:(r,o)=>(gi(
r)?t:e)(r,o)}}function Tu(n){async function e(t){try{return await n.unsafe(`BEGIN; COMMIT; ${t}`)}catch(r){throw/within a transaction/.
test(`${r}`)?ci():r}}return Fo(async(t,r)=>gi(t)?(await e("SELECT 1"),n.unsafe(t,r)):Au(e,vu(t,r)))}function Ru(n){async function e(t,r){
try{return(await n.execute({sql:t,args:r})).rows}catch(o){throw $o.isBusy(o)&&await n.reconnect?.(),o}}return xu(n,e,t=>n.
executeMultiple(t))}function Ou(n){function e(o){if(!n.open)throw new Error("the database is not open");try{return o()}finally{
n.inTransaction&&n.exec("ROLLBACK")}}let t=tt(n,(o,s)=>e(()=>{let i=wu(n,o);return n.exec("BEGIN; SELECT count(*) FROM s\
qlite_master"),i.all(...s)})),r=tt(n,o=>e(()=>n.exec(o)));return xu(n,t,o=>r(o,[]))}function xu(n,e,t){let r;return Fo(Lo(
async(o,s)=>(r??=await bh(n,e,t),gi(o)?(r&&await n.sync?.(),e(o,s)):Au(t,`BEGIN IMMEDIATE; ${vu(o,s)}; COMMIT`))))}async function bh(n,e,t){
try{if(!n.sync)return!1;await n.sync()}catch(s){if(/sync.{0,4}not.?supported/i.test(`${s}`))return!1;throw s}let r="SELE\
CT file FROM pragma_database_list WHERE name = 'main'",[o]=await e(r,[]);if(await Lu(t,"BEGIN IMMEDIATE; COMMIT",`(${r})\
 <> ${Mo(o.file)}`))return!0;throw A("this embedded replica is in offline mode, so it writes to its own copy",'Give the \
locks a client for the primary: createClient({ url: "libsql://\u2026" })')}var vu=(n,[...e])=>n.replace(/\?/g,()=>Mo(e.shift()));
async function Au(n,e){return await Lu(n,e,"changes() > 0")?[{outcome:"written"}]:[]}async function Lu(n,e,t){try{return await n(
`${e}; SELECT abs((1 << 63) + (${t}))`),!0}catch(r){if(/integer overflow/.test(`${r}`))return!1;throw r}}var Cu="createPool({ uri, connectionLimit: 2 }) from mysql2",Uo=`Give the locks a client of their own, such as new Pool(\
{ max: 2, connectionTimeoutMillis: 5000 }) from pg, or ${Cu}`,Eh=`supports MySQL only through a mysql2 pool. Pass ${Cu},\
 or Drizzle's db.$client if it is one`;function _u(n){let e=zl(n);if(e)return Yl(e);let t=Sh(n);if(t)throw new TypeError(
`database() ${t}.`);let r=n,o=et(n),{protocol:s,options:i}=Object(n);if(o("prepare","syncUntil"))return Ou(r);if(o("exec\
uteMultiple")&&s==="file")return Ru(r);if(o("prepare","all","batch"))return o("reconnect")?ku(r):bu(r);if(o("prepare","b\
atch","getBookmark"))return Su(r);if(o("prepare","batch")&&!o("pragma"))return wi(r);if(o("prepare"))return gu(r);if(o("\
execute","batch"))return Eu(r);if(o("begin","unsafe"))return i?.adapter==="sqlite"?Tu(r):cu(r);if(o("query","createQuery\
Builder"))return du(r);if(o("query","Client"))return iu(r);if(o("query","escapeLiteral"))return au(r);if(o("query","unsa\
fe","transaction"))return lu(r);if(o("query","execProtocol"))return uu(r);if(o("query"))return qo(r);throw new TypeError(
`database() expects a PostgreSQL, MySQL or SQLite client, not a URL. ${Uo}.`)}function Sh(n){let e=et(n);if(n===void 0)return"\
got undefined instead of a client. In a Worker, check the name of the D1 binding";let{adapter:t,type:r}=Object(Object(n).
options);if(e("escapeId")||e("getConnection","of")||/mysql|mariadb/.test(t??r))return Eh;if(e("collection"))return'does \
not support MongoDB. Use mongodb() from "holdfast/mongodb"';if(e("authenticate"))return`does not support Sequelize. ${Uo}`;
if(e("parallelize")||e("getDatabaseInstance"))return"does not support the sqlite3 package. Open the file with node:sqlit\
e or better-sqlite3";if(e("prepare","push","pull"))return"does not support @tursodatabase/sync, which writes to a local \
copy. Use @tursodatabase/serverless";if(e("savepoint")||e("rollback")||e("release")||e("prepare","all","batch")&&!e("clo\
se"))return`does not accept a transaction or a pooled connection. ${Uo}`;if(e("select")||e("selectFrom")||e("$transactio\
n"))return`does not accept a query builder, which is only for store.transaction(). ${Uo}`}var Du="TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))",Ho=`(${Du} DIV 1000)`,jo="UNHEX(SHA2(?, 256))",Nu="/\
*M! SET STATEMENT max_statement_time = 5 FOR */ SELECT /*+ MAX_EXECUTION_TIME(5000) */",Pu="LIMIT 4294967295",Iu=n=>`\`${n.
replaceAll("`","``")}\``,qu=n=>`CREATE TABLE IF NOT EXISTS ${n} (
  id binary(32) PRIMARY KEY,
  name longblob NOT NULL,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state longblob NOT NULL,
  INDEX (lives)
) ENGINE = InnoDB`;function $u(n=Do,e){if(!/^([a-z_][a-z\d_]*\.)?[a-z_][a-z\d_]*$/.test(n))throw new TypeError(`database\
(): table must be "table" or "database.table" in lowercase, but got ${Se(JSON.stringify(n))}.`);let t=n.split(".").map(Iu).
join("."),r=e&&!n.includes(".")?`${Iu(e)}.${t}`:t;return{errors:Bl,mustReadFirst:!0,schema:`${qu(t)};
`,create:[qu(r)],read:`${Nu} ${Du} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(state, '{}') AS state, 0 AS applied
FROM (SELECT 1) AS one LEFT JOIN ${r} ON id = ${jo} ${Pu}`,list:`SELECT name AS \`key\` FROM ${r} WHERE instr(name, ?) =\
 1 AND expires >= ${Ho} ${Pu}`,onPrimary:o=>o.startsWith(Nu)?`${o.replace(`
FROM`,`, @@read_only AS read_only, @@innodb_read_only AS innodb_read_only
FROM`)} FOR UPDATE`:o,reserve:o=>{let[s,i]=o==="preempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${r} SET revis\
ion = ${s}${Ho}
WHERE id = ${jo} AND (abs(${Ho} - abs(revision)) >= ${1e3} ${i})`},write:(o,{from:s,version:i,fence:a,expires:c,lives:l,
state:u})=>{let m=`SET version = ${i}, revision = 0, fence = ${a}, expires = ${c}, lives = ${l}, state = ?`,d=JSON.stringify(
u);if(!s.version)return[`INSERT INTO ${r} ${m}, id = ${jo}, name = ?`,[d,o,o]];let f=`version = ${s.version} AND revisio\
n = ${s.reservedAt}`;return[`UPDATE ${r} ${m} WHERE id = ${jo} AND ${f}`,[d,o]]},sweep:`DELETE FROM ${r} WHERE lives < ${Ho}\
 ORDER BY lives, id LIMIT 100`,guard({name:o}){throw new w("Guarded transactions are not supported in MySQL. Compare lea\
se.fence in your own UPDATE instead.",{lockName:o})}}}var Fu="this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table",Mu="Check the database n\
ame and the pooler's settings",Th=[[/^28\w+ |SASL/,D.login],[/^3D000/,"Check the database name"],[/^42501 .*row-level/,"\
Disable row level security on the lock table"],[/^42501/,`Grant ${Fu}`],[/^42703/,D.otherTable],[/^22P05/,"Use only char\
acters from the database's encoding in lock names"],[/^HF005/,"Connect only to the coordinator"],[/^54000/,D.tooLarge,"t\
oo-large"],[/after calling end|^CONNECTION_ENDED/,D.closed],[/^25006/,"Connect to the primary, because a replica cannot \
grant locks","transient"],[/^53300/,D.connections,"transient"],[/^08P01 no such database/,Mu,"permanent"],[/^08P01 (no such user|.*authentication failed)/i,
D.login,"permanent"],[/^08P01 SSL required/,"Enable TLS in the client","permanent"],[/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/,
"Check the connection parameters","permanent"],...Ao,[/^08P01 bouncer config error/,Mu,"transient"],[/tenant.*user.*not found/i,
D.login,"transient"],[/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/,"Try again later","transient"],
[/^(0A|2[23]|3F|42|54)\w{3} /,wt("PostgreSQL"),"permanent"]],Rh={HF003:"on each subscriber first, and then here",42501:"\
as a role that has permission"},Uu={isBusy:n=>/^(40001|40P01)$/.test(v(n)),isMissing:n=>/^(42P01|3F000)$/.test(v(n)),isWriteRefused:n=>/^(25006|42501)$/.
test(v(n)),isCreatedByAnother:n=>/^(23505|42P06|42P07|42710)$/.test(v(n)),creationRefusal(n,e){let t=Rh[v(n)];if(t)return A(
Y(n),`Create the lock table ${t}:

${e}
Then grant ${Fu}`)},explain:n=>on(n,Th)},Hu=n=>/^(25P03|CONNECTION_CLOSED) |is not queryable/.test(bt(n));var rt="(extract(epoch FROM greatest(now(), clock_timestamp())) * 1000000)::bigint",Oe="floor(extract(epoch FROM greates\
t(now(), statement_timestamp())) * 1000)::bigint",kt="version, revision, fence, expires, lives, state",Et=(n,e="false")=>`${n}\
::text AS time, coalesce(version, 0)::text AS version, coalesce(revision, 0)::text AS revision,
  coalesce(fence, 0)::text AS fence, coalesce(state, '{}') AS state, (${e})::int::text AS applied`,cn=n=>`abs(${n} - abs\
(revision)) < ${1e3}`,Qn="set_config('synchronous_commit', 'off', true)",Vn="CASE WHEN current_setting('synchronous_comm\
it') = 'off' THEN set_config('synchronous_commit', 'on', true) END",bi=1752132708,Oh=n=>`holdfast ${n} `,St=({name:n},e)=>`\
hashtextextended('${Oh(n)}' || ${e}, 0)`,ln=n=>JSON.stringify(n).replace(/[^\0-~]/g,e=>`\\u${e.charCodeAt(0).toString(16).
padStart(4,"0")}`),ju="has_table_privilege(to_regclass('pg_catalog.pg_dist_local_group'), 'SELECT')",Wu="EXISTS (SELECT \
FROM pg_catalog.pg_dist_local_group WHERE groupid <> 0)";var xh=`^[{]"${B}":[[]"[0-9]{${se}}[+][^"]*",[0-9]+]}$`;function Gu(n){let{table:e}=n,[t,r,o,s]=["$2::text","$3::text","\
$4::text::bigint","$5::text::bigint"],i=`WITH seen AS (
  SELECT time, time / 1000 AS now, version, revision, fence, state, split_part(coalesce(state, ''), '"', 4) AS record
  FROM (SELECT ${rt} AS time OFFSET 0) AS clock LEFT JOIN ${e} ON key = $1::text),
acquired AS (
  INSERT INTO ${e} AS stored (key, ${kt})
  SELECT $1::text, time, 0, time, now + ${o}, (now + ${s} + ${3599999}) / ${36e5} * ${36e5},
    format('{"${B}":["%s+%s%s",%s],"":[%s,%s]}',
      time, ${r}, translate(substr(record, ${se+1}, ${ie}), '+', '.'), now + ${s},
      ${t}, now + ${o})
  FROM seen
  WHERE CASE
    WHEN ${cn("now")} OR left(state, 500) !~ '${xh}' THEN false
    WHEN time <= greatest(version, ('0' || left(record, ${se}))::bigint) THEN false
    WHEN strpos(record, ${r}) > 0 THEN false
    ELSE pg_try_advisory_xact_lock(${St(n,"$1::text")}) END
  ON CONFLICT (key) DO UPDATE SET (${kt}) = (${kt.replace(/\w+/g,"excluded.$&")})
    WHERE (stored.version, stored.revision) = (SELECT version, revision FROM seen)
  RETURNING ${Vn})
SELECT ${Et("time","EXISTS (SELECT FROM acquired)")} FROM seen`,a=`format(',"":[%s,%s]', ${t}, expires)`,c=`WITH release\
d AS (
  UPDATE ${e}
  SET version = greatest(version + 1, ${rt}), revision = 0, expires = 0, state = replace(state, ${a}, '')
  WHERE key = $1::text AND NOT ${cn(Oe)}
    AND expires >= ${Oe} AND strpos(state, ${a}) > 0 AND strpos(state, '"${H}":') = 0
  RETURNING ${Qn})
SELECT ${Et(rt,"EXISTS (SELECT FROM released)")} FROM (SELECT) AS one LEFT JOIN ${e} ON key = $1::text`,l=m=>`format('""\
:[%s,%s]', ${t}, ${m})`,u=`WITH clock AS (
  SELECT time, time / 1000 AS now, time / 1000 + $3::text::bigint AS until FROM (SELECT ${rt} AS time OFFSET 0) AS once)\
,
extended AS (
  UPDATE ${e}
  SET version = greatest(version + 1, time), revision = 0, expires = until,
    lives = greatest(lives, (until + ${3599999}) / ${36e5} * ${36e5}),
    state = replace(state, ${l("expires")}, ${l("until")})
  FROM clock
  WHERE key = $1::text AND expires < until AND expires >= now AND strpos(state, ${l("expires")}) > 0
    AND (until - expires >= ${1e3} OR NOT ${cn("now")})
  RETURNING ${Vn})
SELECT ${Et("time","EXISTS (SELECT FROM extended)")} FROM clock LEFT JOIN ${e} ON key = $1::text`;return(m,{name:d,args:f})=>{
if(d==="acquire"||d==="queue-acquire")return vh(i,m,f);if(d==="extend")return Ah(u,m,f);if(d==="release"||d==="queue-rel\
ease")return Lh(c,m,f)}}function vh(n,e,t){let{token:r,ttl:o,recordTtl:s,waited:i,wantsTimeLeft:a,address:c,entryTtl:l,fair:u,
...m}={...q("acquire",t),...q("queue-acquire",t)};if(!s||i)return;let d=[e,ln(r),N(r),o,s];return{statement:[n,d],reply:f=>k(
"granted",Number(o),`${f}`)}}function Ah(n,e,t){let{token:r,ttl:o,...s}=q("extend",t);if(o)return{statement:[n,[e,ln(r),
o]],reply:()=>k("held",Number(o))}}function Lh(n,e,t){let{token:r,keepFor:o,recordTtl:s,address:i,nextToken:a,nextTtl:c,
...l}={...q("release",t),...q("queue-release",t)};if(!(o!=="0"||Fe(r)))return{statement:[n,[e,ln(r)]],reply:()=>k("freed")}}var Tt="",Ch=(n="")=>Ot(n)?"":ve(n),st=class{queueSlack=100;now;#e;#t;#n;#r;#o;#s=[];#i;#c={};#a=new Map;constructor(e,t){
this.#e=e,this.#t=t,this.#n=t.time,this.now=Math.floor(t.time/1e3),this.#r=t.fence,this.#o=new Map(Object.entries(t.state));
let r=this.#o.get(B);r&&this.#o.set(B,[r[0],Math.max(r[1],this.now)])}get isChanged(){return this.#m(),!!this.#i}touch(){
this.#i!=="grant"&&(this.#i="durable")}get isHeld(){return!!this.#l(Tt)}run(e){let[t,r]=this.#u(),o=e(this),[s,i]=this.#u();
return(i>r||s&&s!==t)&&(this.#i="grant",this.#r=i>r?i:0),{reply:o}}runUnlessItGrants(e,t={}){this.#m();let[r,o,s,i]=[new Map(
this.#o),[...this.#s],this.#i,this.#r];this.#c=t;let a=this.run(e);if(this.#m(),this.#c={},this.#i!=="grant")return a;[this.#o,
this.#s,this.#i,this.#r]=[r,o,s,i]}change(){this.#m();let e=[...this.#o].filter(([t])=>this.#l(t));return{from:this.#t,version:Math.
max(this.#t.version+1,this.#n),fence:this.#r,expires:this.#l(Tt)?.[1]??0,lives:Math.ceil(Math.max(this.now,...e.map(([,[
,t]])=>t))/36e5)*36e5,state:Object.fromEntries(e),kind:this.#i??"lazy",messages:this.#s}}#u(){return[Ch(this.#l(Tt)?.[0]),
Number(U(this.#l(B)?.[0]).lastFence)]}#l(e){let t=this.#c[e]??this.#o.get(e);return t&&this.now<=t[1]?t:void 0}#d(e){return e?.
slice(0,-this.#e.length)??"none"}time(){return this.#n++}get(e){return this.#l(this.#d(e))?.[0]}set(e,t,r){if(this.get(e)===
t&&this.pttl(e)===r)return;let o=this.#d(e);this.#o.set(o,[t,this.now+r]),o!==H&&this.touch(),this.#i??="lazy"}getSorted(e){
let t=this.#a.get(e)??{value:new Zt(this.get(e))};return this.#a.set(e,t),t.value}setSorted(e,t,r){this.#a.set(e,{value:t,
px:r})}#m(){let e=[...this.#a];this.#a.clear();for(let[t,{value:r,px:o}]of e)o!==void 0&&this.set(t,JSON.stringify(r),o)}delete(e){
this.#a.delete(e),this.#o.delete(this.#d(e))&&(this.#i??="lazy")}pttl(e){let t=this.#l(this.#d(e));return this.#a.get(e)?.
px??(t?t[1]-this.now:-2)}prolong(e,t){let r=this.get(e);r!==void 0&&t>this.pttl(e)&&this.set(e,r,t)}keys(){return[...this.#o.
keys()].filter(e=>this.#l(e)).map(e=>e+this.#e)}publish(e,t){this.#s.push([e,t]),this.#i??="lazy"}};var we=n=>n.replace(/[%\0]/g,encodeURIComponent),Bu=n=>n.replace(/%(25|00)/g,decodeURIComponent);var ki="stalled:",_h=100,Nh={token:"",recordTtl:"",address:""};async function Ku(n,e,t){let{lock:r,steps:o,row:s,isReserved:i}=t,
a=new st(r,s);if(!i){s.version||await n.write(r,a.change());return}let{state:c=s.state,hasTerminated:l=!1}=a.isHeld?{}:await Ih(
n,e,t),u=new st(r,{...s,state:c,fence:0}),m=l?void 0:o.map(({script:d})=>Ph(u,r,d));return await n.write(r,u.change())===
"written"?m:void 0}function Qu({kind:n,state:e}){let{[ki]:t,...r}=e;return n==="grant"?r:e}function Ph(n,e,t){let r=n.runUnlessItGrants(
t);if(r)return r;let o=n.isHeld,s=n.runUnlessItGrants(t,o?{[H]:["",0]}:{[Tt]:[".",n.now+_h]});if(o&&!n.isHeld){let i=new Ze(
n,[e,B+e,H+e],Nh);i.wake(i.first())}return s??{error:qh()}}async function Ih(n,e,{lock:t,row:r}){let o=Math.floor(r.time/
1e3),{[ki]:s,...i}=r.state,a=JSON.parse(s?.[0]??"{}"),c={},l=!1;for(let u of await n.sendIfAllowed(e.blockers,[we(t)])){
let[m="",d,f]=nt(u,"progress","stalled","ttl").map(String),p=a[m]??o-Number(d);c[m]=p,o-p>Number(f)&&(await n.sendIfAllowed(
e.terminate,[we(t),m])).length&&(l=!0)}return Object.keys(c).length&&(i[ki]=[JSON.stringify(c),o+48*36e5]),{state:i,hasTerminated:l}}
function qh(){return new b("the holder is in a guarded transaction",{hint:"It cannot start another one, so retry once it\
s open transactions have ended, or terminate their connections",kind:"blocked"})}var Vu="holdfast.guarded",Yu=`SELECT current_setting('${Vu}')::int`,Dh=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPT\
ION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = 'HF002', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,$h=`IF pg_is_in_recovery() THEN
  RAISE USING ERRCODE = '25006', MESSAGE = 'A transaction on a standby cannot be guarded. Run it on the primary';
END IF;`,Mh=`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] L\
OOP
    EXIT WHEN version() LIKE '%emscripten%';
    BEGIN
      IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND ttl * interval '1 ms' THEN
        PERFORM set_config(setting, ttl::text, true);
      END IF;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
  END LOOP;`;function Xu(n){let{name:e,table:t}=n,r=`FROM ${t} WHERE key = ANY (keys)`,o=`IF current_setting('transactio\
n_isolation') <> 'read committed' THEN
    BEGIN PERFORM ${r} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
  END IF;`,s=`DO $holdfast$ DECLARE
lease json; keys text[]; ttl int; inside text; here text; setting text; seqscan text = current_setting('enable_seqscan')\
;
BEGIN
${Dh}
${$h}
IF to_regclass('${t}') IS NULL THEN
  RAISE USING ERRCODE = '42P01', MESSAGE = 'The lock table ${e} does not exist. Check that this is the database of the l\
ocks, and that no migration tool dropped the table';
END IF;
PERFORM set_config('${Vu}', '1', true), set_config('enable_seqscan', 'off', true);
FOR lease IN SELECT convert_from(decode(split_part(part, ' ', 1), 'hex'), 'UTF8')
  FROM unnest((string_to_array(current_query(), '/*' || ' lease in ${e}: '))[2:]) AS part
LOOP
  keys = ARRAY(SELECT json_array_elements_text(lease->'keys'));
  ttl = lease->>'ttl';
  ${Mh}
  PERFORM pg_try_advisory_xact_lock_shared(${bi}, ttl);
  PERFORM pg_advisory_xact_lock_shared(${St(n,"key")}) FROM unnest(keys) AS key;
  ${o}
  IF (SELECT count(*) ${r} AND fence = (lease->>'fence')::bigint) < cardinality(keys) THEN
    RAISE USING ERRCODE = 'HF001', MESSAGE = lease->>'refusal';
  END IF;
END LOOP;
IF NOT FOUND THEN
  RAISE USING ERRCODE = 'HF004', MESSAGE = 'The comment after the guard was removed. Send the guard to PostgreSQL unchan\
ged';
END IF;
PERFORM set_config('enable_seqscan', seqscan, true);
END $holdfast$`,i="FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted",a=`SELECT concat_ws(' ',\
 pid, extract(epoch FROM state_change), bytes_processed) AS progress,
  CASE WHEN wait_event = 'ClientRead' AND bytes_processed IS NULL
    THEN extract(epoch FROM statement_timestamp() - state_change) * 1000 ELSE 0 END::text AS stalled,
  ttl::text, pid
FROM pg_stat_activity AS session LEFT JOIN pg_stat_progress_copy USING (pid),
  LATERAL (SELECT min(objid::bigint) AS ttl ${i} AND objsubid = 2 AND classid = ${bi}) AS guard
WHERE session.datname = current_database() AND wait_event IN ('ClientRead', 'ClientWrite')
  AND (state = 'active' OR state LIKE 'idle in transaction%') AND ttl IS NOT NULL
  AND ${St(n,"$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${i} AND objsubid = 1)
  AND NOT EXISTS (SELECT FROM ${t} WHERE key = $1::text AND expires >= ${Oe})`;return{guard({keys:c,names:l,fence:u,ttl:m}){
let d=`Lost lock ${vo(l)} in ${e}: another caller has claimed it, or the table was dropped`;return`${s}; /* lease in ${e}\
: ${rn(JSON.stringify({keys:c,fence:u,ttl:m,refusal:d}))} */`},blockers:a,terminate:`SELECT pg_terminate_backend(pid) FR\
OM (${a}) AS blocker WHERE progress = $2::text`}}function zu(n=fu){let[,e,t]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(n)??[];if(!t)throw new TypeError(`da\
tabase(): table must be "schema.table" in lowercase, but got ${Se(JSON.stringify(n))}.`);let r=`"${e}"."${t}"`,o=`${r} (\

  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50)`,s=`CREATE INDEX ON ${r} (lives)`,i=u=>`WITH no_op AS (UPDATE ${r} SET revision = revision WHER\
E false) ${u}`,{guard:a,blockers:c,terminate:l}=Xu({name:n,table:r});return{errors:Uu,schema:`CREATE SCHEMA IF NOT EXIST\
S "${e}";
CREATE TABLE IF NOT EXISTS ${o};
DO E'BEGIN
  IF (SELECT count(*) FROM pg_index WHERE indrelid = ''${r}''::regclass) < 2
  THEN ${s}\\x3b END IF\\x3b
END';
`,create:[`DO $holdfast$ BEGIN
IF to_regclass('${r}') IS NOT NULL THEN RETURN; END IF;
IF ${ju} THEN
  IF ${Wu} THEN
    RAISE USING ERRCODE = 'HF005', MESSAGE = 'this is a Citus worker, whose lock table the other nodes would not share';\

  END IF;
END IF;
IF to_regnamespace('"${e}"') IS NULL THEN CREATE SCHEMA "${e}"; END IF;
CREATE TABLE ${o};
${s};
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${e}' AND tablename = '${t}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would include the lock table, which stops replication to subsc\
ribers that lack it';
END IF;
END $holdfast$`],read:`SELECT ${Et(rt)} FROM (SELECT) AS one LEFT JOIN ${r} ON key = $1::text`,list:`SELECT key FROM ${r}\
 WHERE starts_with(key, $1::text) AND expires >= (SELECT ${Oe})`,onPrimary:i,reserve:u=>{let[m,d]=u==="preempting"?["-",
"OR revision > 0"]:["",""];return`WITH reserved AS (UPDATE ${r} SET revision = ${m}${Oe}
  WHERE key = $1::text AND (NOT ${cn(Oe)} ${d}) RETURNING *)
SELECT ${Et(rt)}, ${Qn} FROM reserved`},write:Fh({name:n,table:r}),sweep:`DELETE FROM ${r} WHERE key IN (SELECT key FROM\
 ${r} WHERE lives < ${Oe} LIMIT 100 FOR UPDATE SKIP LOCKED)`,fastPath:Gu({name:n,table:r}),guard:a,whileBlocked:(u,m)=>Ku(
u,{blockers:i(c),terminate:i(l)},m)}}function Fh(n){let{table:e}=n,t=(a,c)=>`WITH allowed AS (SELECT CASE
  WHEN $7::text <> 'grant' THEN true
  WHEN ${a} THEN pg_try_advisory_xact_lock(${St(n,"$1::text")}) END AS ok),
written AS (${c} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' ELSE 'conflict' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($8::text::json) AS m) AS messages,
  CASE WHEN $7::text = 'lazy' THEN ${Qn} ELSE ${Vn} END AS commit
FROM allowed`,r="$2::text::bigint, 0, $3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text",o="key = $1::text \
AND version = $9::text::bigint AND revision = $10::text::bigint",s=t(`NOT EXISTS (SELECT FROM ${e} WHERE key = $1::text)`,
`INSERT INTO ${e} (key, ${kt}) SELECT $1::text, ${r} FROM allowed WHERE ok ON CONFLICT DO NOTHING`),i=t(`EXISTS (SELECT \
FROM ${e} WHERE ${o})`,`UPDATE ${e} SET (${kt}) = (${r}) WHERE ${o} AND (SELECT ok FROM allowed)`);return(a,c)=>{let{from:l,
version:u,fence:m,expires:d,lives:f,kind:p,messages:h}=c,y=Qu(c),g=[a,u,m,d,f,ln(y),p,JSON.stringify(h)].map(String);return l.
version?[i,[...g,`${l.version}`,`${l.reservedAt}`]]:[s,g]}}function Ei(n){let e=Cr(n);if(typeof n?.release!="function"&&R("lease",n,"a lease from request, acquire or restore"),!e)
throw new w(`This lease was created by an incompatible version of holdfast. ${yn}`);if(e.isOfQuorum)throw new w("A quoru\
m lease cannot be guarded. Acquire the lock in this database alone.",{lockName:n.name});let t=J(e.token);if(t>1&&t<1/0)throw new w(
'A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit.',{lockName:n.
name});let{name:r,names:o=[r],fence:s}=n,i=e.keys.lock.slice(0,-e.keys.name.length);return{keys:o.map(a=>we(i+a)).sort(),
name:r,names:o,fence:s,ttl:e.ttl}}function Si(n,e=0){let t=Math.min(250,2**n);return Math.random()*Math.max(t,Math.min(8e3,4*n*(e-50)))}function un(n){return new Promise(
e=>setTimeout(e,Si(n)))}var Ti=n=>({sql:n,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[n],parameters:[]}});async function Zu(n){
let e=n.getExecutor(),t=e.provideConnection.bind(e);e.provideConnection=r=>t(o=>r(mi(o,"executeQuery").lent)),await t(Uh)}
var Ju=new WeakSet;async function Uh(n){if(Ju.has(n))return;Ju.add(n);let e="SELECT 1",t=Object.assign(Object(e),{text:e,
state:"error",submit(r){return an(r),new Error("a probe is not sent")},handleError(r,o){Hh(o),t.callback(null,{rows:[]})},
callback(){}});await n.executeQuery(Ti(t)).catch(()=>{})}function Hh(n){let e=n.emit.bind(n);n.emit=(t,...r)=>{try{return e(
t,...r)}catch(o){if(!["error","errorMessage","end"].includes(t))throw o;return!0}}}var Ri=Symbol("holdfast"),jh=/^(commit|rollback|prepare transaction ')$/,Wh="transaction() cannot guard this version of \
postgres.js. Update to version 4, or use pg.";async function Oi(n){if(!Object(n).savepoint||Object(n).begin)return;let e=await Gh(
n),t=Bh(e),{reserved:r}=e,o,s=()=>o??(e.reserved===r?void 0:Po());function i(c){let{reject:l,strings:u}=c,m=s();if(m)return m;
jh.test(`${u[0]}`)&&(o=Po()),c.reject=d=>{Object(d).syscall&&(o=d),l(d)}}function a(c){let{file:l,savepoint:u}=c;return t.
set(c.unsafe("").handler,i),c.file=(...m)=>{let d=l(...m);return t.set(d.handler,i),d},c.savepoint=async(...m)=>{let d=s();
if(d)throw d;if(Array.isArray(m[0]))return c.savepoint(p=>p(...m));let f=m.pop();return u(...m,p=>f(a(p)))},c}a(n)}function Gh(n){
return new Promise((e,t)=>{function r(o){return e(o),!0}n.unsafe("",[],{onexecute:r}).then(()=>t(new w(Wh)),t)})}function Bh(n){
if(n[Ri])return n[Ri];let e=new WeakMap,{execute:t}=n;return n[Ri]=e,n.execute=r=>{let o=e.get(r.handler)?.(r);return o?
(r.reject(o),!0):t(r)},e}var ed="PostgreSQL rolled the transaction back because a statement in it failed. Do not catch that error inside the call\
back.",Kh="A COMMIT or ROLLBACK in the callback's SQL ended the guarded transaction, and what followed it ran unguarded.\
 Remove it, or run that SQL under the lock without transaction().";function Qh(n){let e=n,t=et(n);if(e?.isTransaction||t(
"rollback")||t("$transaction")&&!t("$connect"))throw new w("transaction() opens its own transaction. In an existing one,\
 run store.guard(lease) first.");if(t("$transaction"))return r=>e.$transaction(o=>r(o,s=>o.$executeRawUnsafe(s)));if(t("\
begin","unsafe"))return r=>e.begin(o=>Vh(o,r));if(t("transaction","selectFrom"))return r=>e.connection().execute(async o=>(await Zu(
o),o.transaction().execute(s=>r(s,i=>s.executeQuery(Ti(i))))));if(t("transaction","raw"))return r=>e.transaction(o=>r(o,
s=>o.raw(s),()=>o.isCompleted()));if(t("transaction","execute","select")&&!t("batch"))return r=>Yh(e,r);if(t("connect","\
Client"))return r=>fi(e,o=>Xh(o,r));throw new w("transaction() expects a pg pool, postgres.js, Drizzle, Kysely, Knex or \
Prisma. In any other transaction or batch, run store.guard(lease) first.")}async function Vh(n,e){await Oi(n);let{rollback:t}=n,
r=!1;return t&&(n.rollback=()=>(r=!0,t())),e(n,o=>n.unsafe(o),()=>r)}function Yh(n,e){let{session:t}=n,r=et(t?.client);if(r(
"escapeLiteral"))throw new w("transaction() needs a dedicated connection. Give Drizzle a pg Pool, not a Client.");async function o(s){
return await Oi(s.session?.client),e(s,i=>s.execute(i))}return!t||!r("connect","Client")?n.transaction(o):fi(t.client,s=>Object.
create(t,{client:{value:s}}).transaction(o))}async function Xh(n,e){try{await n.query("BEGIN");let t=await e(n,r=>n.query(
r));if((await n.query("COMMIT")).command!=="ROLLBACK")return t;throw new Error(ed)}catch(t){throw await n.query("ROLLBAC\
K").catch(()=>{}),t}}async function zh(n){try{await n(Yu)}catch(e){let t=v(e);if(t==="25P02")throw new Error(ed,{cause:e});
if(t==="42704"||t==="22P02")throw new Error(Kh);if(t!=="HF002")throw e}}async function td(n,e,t,r={}){let{dialect:o,guard:s,
ttl:i}=e;if(o==="sqlite")throw new w("transaction() only supports PostgreSQL. In SQLite, run store.guard(lease) first in\
 your transaction or batch.");typeof t!="function"&&R("callback",t,"a function");let a=Jh(r),c=Qh(n);for(let l=0;;l++){let u=Date.
now(),m=!1;try{return await c(async(d,f,p)=>{a&&await f(`SET TRANSACTION ISOLATION LEVEL ${a}`),await f(s),m=!0;let h=await t(
d);return Array.isArray(h)&&await Promise.all(h.filter(y=>y instanceof Promise)),p?.()||await zh(f),h})}catch(d){if(Hu(d)&&
Date.now()-u>=i)throw ey(i,d);if(m)throw d;Zh(d,e,l),await un(l)}}}function Jh(n){let{isolation:e}=Be(n,"options",["isol\
ation"]);return e!==void 0&&!/^(read committed|repeatable read|serializable)$/.test(e)&&R("isolation",e,'"read committed\
", "repeatable read" or "serializable"'),e}function Zh(n,{name:e,names:t},r){let o=v(n);if(o==="HF001"){let s=`Lost lock\
 ${vo(t)}: another caller has claimed it, or the lock table was dropped. The transaction did not run. Acquire the lock a\
gain.`;throw new at(s,{lockName:e,reason:"taken",cause:n})}if(o!=="40001"||r===30)throw n}function ey(n,e){return new Error(
`The transaction lost its connection, probably because it was idle for the lease's TTL (${n} ms). Call slow services bef\
ore the transaction, or increase "ttl".`,{cause:e})}var ty=1500,ny=16,xi={time:0,version:0,reservedAt:0,fence:0,state:{}},Wo=class{mustReadFirst;#e;#t;constructor(e,t){this.
mustReadFirst=t.mustReadFirst,this.#e=e,this.#t=t}async read(e,{isInspection:t}){let{read:r,onPrimary:o}=this.#t,s=[we(e)],
i=await(t?this.#o([r,s]):this.#s([o(r),s]));return i?_o(i[0]):xi}fastPath(e,t){let r=this.#t.fastPath?.(we(e),t);if(r)return async()=>{
let o=await this.#s(r.statement);if(!o)return xi;let s=_o(o[0]);return s.isApplied?(s.version||await this.#r(),{reply:r.
reply(s.time)}):s}}async list(e){return(await this.#o([this.#t.list,[we(e)]])??[]).map(r=>Bu(`${nt(r,"key")[0]}`))}async reserve(e,t){
let[r]=await this.#s([this.#t.reserve(t),[we(e)]])??[];if(r===void 0)return;if(Object(r).outcome!=="written")return _o(r);
let s=await this.read(e,{isInspection:!1});return t==="ordinary"&&s.reservedAt<0?void 0:s}async write(e,t){if(t.from===xi)
return this.#n().then(()=>"conflict");let r=await this.#s(this.#t.write(we(e),t));return t.from.version||await this.#r(),
Jl(r?.[0])}async whileBlocked(e){return this.#t.whileBlocked?.(this,e)}async#n(){let{create:e,schema:t,errors:r}=this.#t;
try{for(let o of e)await this.#c([o,[]])}catch(o){if(!r.isCreatedByAnother?.(o))throw r.creationRefusal?.(o,t)??r.explain(
o)}}async#r(){Math.random()*ny<1&&await this.sendIfAllowed(this.#t.sweep,[])}async sendIfAllowed(e,t){return this.#e(e,t).
then(sn).catch(()=>[])}#o([e,t]){let{onPrimary:r,errors:o}=this.#t;return this.#c([r(e),t]).catch(s=>o.isWriteRefused?.(
s)?this.#c([e,t]):Promise.reject(s)).then(sn,this.#i)}#s(e){return this.#c(e).then(sn,this.#i)}#i=e=>{let{errors:t}=this.#t;
if(!t.isMissing(e))throw t.explain(e)};async#c([e,t]){let r=Date.now();for(let o=0;;o++)try{return await this.#e(e,t)}catch(s){
if(!this.#t.errors.isBusy(s)||o===30||Date.now()-r>ty)throw s;await un(Math.min(o,6))}}};var _={renewal:0,release:1,request:2,cleanup:3},Xn=4e3,ry=100,oy=3e4,sy=1e4,vi=class{#e=0;#t=0;#n=0;#r=0;onTaskEnded({arrivedAt:e,
startedAt:t}){let r=performance.now();if(r-e>ue&&(this.#r=r+oy),t<this.#t)return;this.#t=r;let o=r-t;this.#n=Math.min(o,
this.#e),this.#e=o}maxWaitAt(e){return e>=this.#r?Xn:Math.max(ry,Xn-this.#n)}},Go=class{#e;#t=Object.values(_).map(()=>new Map);#n=new Map;#r=nd(
100);#o=nd(Xn);#s=new vi;constructor(e){this.#e=e}async run(e,t,r){let o=performance.now();if(this.#n.size<this.#e.slots)
this.#n.set(e,o);else{if(this.#i(t))throw this.#o;await this.#c(e,t)}let s=performance.now();try{return await r()}finally{
this.#s.onTaskEnded({arrivedAt:o,startedAt:s}),this.#n.delete(e),this.#u()}}move(e,t){let r=this.#a(e);r&&this.#t[t]?.set(
e,r)}#i(e){return e>=_.request&&(this.#t[e]?.size??0)>=sy}async#c(e,t){let r=setTimeout(()=>this.#a(e)?.settle(!1),Xn),o=await new Promise(
s=>{this.#t[t]?.set(e,{since:performance.now(),settle:s}),this.#u()});if(clearTimeout(r),!o)throw this.#r}#a(e){let t=this.#t.
find(o=>o.has(e)),r=t?.get(e);return t?.delete(e),r}#u(){let e=performance.now();for(let[t,r]of this.#n){if(e-r<this.#e.
slotTtl)break;this.#n.delete(t)}for(let[t,r]of this.#t.entries()){let o=t===_.request?this.#s.maxWaitAt(e):Xn;for(let[s,
{since:i,settle:a}]of r){if(this.#n.size>=this.#e.slots)return;r.delete(s);let c=e-i<o;c&&this.#n.set(s,e),a(c)}}}};function nd(n){
return new b("earlier statements from this process are still waiting for a response",{hint:'Check that the database is r\
esponding and that a pg pool has "connectionTimeoutMillis", then use fewer locks at a time or give them more connections',
definitive:!0,retryAfter:n})}var iy={extend:_.renewal,release:_.release,acquire:_.request,force:_.request,query:_.request,list:_.request};function rd(n,e,t){
let r=Xt.get(n);if(!r)throw A("a database can only run holdfast's own scripts","Use a single version of holdfast");let{kind:o}=z[r],
{token:s,wantsValue:i}=q(r,t),a=r==="join"||r==="quorum-repair";return{name:r,args:t,script:c=>nn[r](c,e,t),priority:r===
"join"?_.renewal:iy[o],token:o==="acquire"&&!a||o==="release"?s:void 0,isInspection:o==="query"&&!i&&r!=="quorum-query"}}
function od(n,e,t){let r=[e,`${t}`];return{name:"set",args:r,script:o=>So(o,[n,""],r),priority:_.request,token:e}}var sd=({
priority:n})=>n===_.release;function id({name:n,args:e},t){let r=Array.isArray(t)&&t[0];if(r==="granted")return!0;if(r!==
"held"||n==="set")return!1;let{kind:o}=z[n];return o==="acquire"||o==="extend"&&!!q(n,e).ttl}async function cd(n,e,t,r,o){let s=r.length===1&&!o?r[0]:void 0,i=s&&n.fastPath?.(t,s),a;if(r.some(sd)&&(a=e.take(t)),a&&
s&&!i){let u=await ay(a,n,t,s);if(u)return[u]}let c=Date.now();if(o){let u=await n.reserve(t,o);if(u)return ad(n,e,{lock:t,
steps:r,row:u,readAt:c,hasReservation:!0})}let l;return i?l=await i():l=await n.read(t,{isInspection:r.every(u=>u.isInspection)}),
"reply"in l?[l]:ad(n,e,{lock:t,steps:r,row:l,readAt:c,hasReservation:!1})}async function ad(n,e,{lock:t,steps:r,row:o,readAt:s,
hasReservation:i}){let a=new st(t,o),c=r.map(m=>{let d=a.run(m.script);return id(m,d.reply)&&a.touch(),d});if(!a.isChanged&&
!i)return c;if(!i&&mu(o))return;let l=a.change(),u=await n.write(t,l);if(u==="blocked")return n.whileBlocked?.({lock:t,steps:r,
row:o,isReserved:i});if(u==="written")return n.mustReadFirst||e.remember(t,o,l,s),c}async function ay(n,e,t,r){let o=new st(
t,n),s=o.run(r.script),i=o.change();return o.isHeld||i.kind!=="lazy"?void 0:await e.write(t,i)==="written"?s:void 0}var cy=1e4,Bo=class{#e=new Map;remember(e,t,{version:r,fence:o,expires:s,lives:i,state:a},c){if(this.#e.delete(e),!s||Object.
keys(a).some(u=>u!==Tt&&u!==B))return;this.#e.size>=cy&&this.#e.clear();let l={time:t.time,version:r,reservedAt:0,fence:o,
lives:i,state:a};this.#e.set(e,{row:l,until:c+s-t.time/1e3})}take(e){let{row:t,until:r=0}=this.#e.get(e)??{};return this.#e.
delete(e),Date.now()<r?t:void 0}};var ly=1e3,uy=200,dy=8,my={slots:64,slotTtl:3e4},fy=1e5,Ko=class{#e;#t;#n;#r=new Bo;#o;#s=new Set;constructor(e,{sharesProcess:t,
connections:r}){this.#e=e,this.#n=new $n(r),this.#o=t?new Map:void 0,this.#t=new Go(t?{slots:dy*(r??1),slotTtl:1/0}:my)}run(e,t,r=ue){
return new Promise((o,s)=>{let i=this.#i(t),a={step:t,priority:i,began:performance.now(),timeout:r,conflicts:0,resolve:o,
reject:s},c=this.#o?.get(e);Ai(a)&&this.#e.fastPath?.(e,t)?this.#l({lock:e,jobs:[a]}):c?this.#c(c,a):this.#a({lock:e,jobs:[
a]})})}#i({priority:e,token:t}){return t?e===_.release?this.#s.has(t)?_.cleanup:e:(this.#s.size>=fy&&this.#s.clear(),this.#s.
add(t),e):e}#c(e,t){if(e.jobs.push(t),ld(t)&&e.resume?.(),e.running){e.running.timer??=setTimeout(()=>this.#u(e),ly);return}
(t.priority===_.cleanup&&e.jobs.every(({step:o})=>o.token===t.step.token)||t.priority<(e.priority??0))&&(e.priority=t.priority,
this.#t.move(e,t.priority))}#a(e){this.#o?.set(e.lock,e),this.#l(e)}#u(e){this.#o?.get(e.lock)===e&&(this.#o.delete(e.lock),
e.jobs.length&&this.#a({lock:e.lock,jobs:e.jobs.splice(0)}))}async#l(e){await void 0;let t=0;for(;e.jobs.length;){let r=performance.
now();e.priority=e.jobs.reduce((i,a)=>Math.min(i,a.priority),1/0);try{await this.#t.run(e,e.priority,()=>this.#d(e))}catch(i){
for(let a of e.jobs.splice(0))a.reject(i)}let o=e.jobs[0]?.conflicts,s=performance.now()-r;o&&o>1&&await hy(e,o,Math.min(
s,t)),t=s}this.#u(e)}async#d(e){let{lock:t}=e,r=e.jobs.splice(0);for(let o of r)o.priority===_.request&&this.#s.delete(o.
step.token);e.running={};try{let o=r.map(c=>c.step),s=()=>cd(this.#e,this.#r,t,o,gy(r)),i=await this.#n.send(s,yy(r)),a=py(
r,i);e.jobs=a.concat(e.jobs)}catch(o){for(let s of r)r.length>1&&De(o).kind==="too-large"?this.#l({lock:t,jobs:[s]}):s.reject(
o)}finally{clearTimeout(e.running.timer),e.running=void 0}}};function py(n,e=[]){let t=[];for(let[r,o]of n.entries()){let s=e[r];
if(s){"reply"in s?o.resolve(s.reply):o.reject(s.error);continue}o.conflicts++,o.conflicts>=30?o.reject(wy()):t.push(o)}return t}
var Ai=n=>n.priority===_.renewal,ld=n=>n.priority<=_.release;function hy(n,e,t){return n.jobs.some(ld)?un(n.jobs.some(Ai)?
Math.min(e,6):e):new Promise(r=>{let o=setTimeout(r,Si(e,t));n.resume=()=>r(clearTimeout(o))})}function yy(n){let e=performance.
now();return n.reduce((t,{began:r,timeout:o})=>Math.max(t,r+o-e),ue)}function gy(n){if(!n[0]?.conflicts)return;let e=performance.
now();return n.some(t=>Ai(t)&&e-t.began>uy)?"preempting":"ordinary"}function wy(){return new b("other callers kept chang\
ing the row of this lock",{hint:"Spread the callers over more locks. Row level security on the lock table also causes th\
is error"})}function ud(n,e,t){let r=new Ko(n,e);return{...t,redisErrors:!1,connection:e.isBinding?void 0:"pool",sharesProcess:!!e.sharesProcess,
set:(o,s,{px:i},a)=>r.run(o,od(o,s,i),a),async eval(o,s,i,a){return o!==_e?r.run(s[0],rd(o,s,i),a):["0",...await n.list(
ri(q("scan",i).pattern))].map(l=>`=${l}`)}}}function IL(n,e={}){let t=_u(n);Ne("database",e,{table:!0,wakeups:!0});let{table:r,wakeups:o}=e;if(o&&t.dialect==="mysql")
throw new TypeError('database(): MySQL has no notifications. Remove "wakeups", and waiters will poll.');let s={postgres:zu,
sqlite:hu,mysql:$u}[t.dialect](r,t.database);return{...ud(new Wo(t.query,s),t,{server:"The database",advice:t.advice??`C\
heck that the database is ${t.dialect==="sqlite"?"available":"running, the URL is correct, and the locks have their own \
connections"}`}),...(o??!0)&&t.wakeups&&{wakeups:t.wakeups},async transaction(i,a,c,l){let u=Ei(a),m={...u,guard:s.guard(
u),dialect:t.dialect};return td(i,m,c,l)},guard:i=>s.guard(Ei(i)),schema:s.schema}}var dd=([n,e])=>n===31&&e===139,by=new Map([["gzip",dd],["x-gzip",dd],["deflate",([n=0,e=0])=>n%16===8&&(n*256+e)%31===0],
["zstd",([n,e])=>n===40&&e===181],["br",()=>!1]]);function md({url:n,headers:e}){return n?by.get(e.get("content-encoding")?.
toLowerCase()):void 0}function fd(n){let{byteLength:e,length:t,size:r}=Object(n);return Math.max(e||t||r||0,128)}var Qo=class{body;#e;#t;#n=[];#r=0;#o=!1;#s;#i;#c;#a;constructor(e,t){
this.#e=e,this.#c=t;let r=new ReadableStream({start:s=>{this.#t=s},pull:()=>{this.#o=!0,this.#l()},cancel:s=>this.#u(s)},
{highWaterMark:0}),{IdentityTransformStream:o}=Object(globalThis);this.body=o?r.pipeThrough(new o):r}write(e){return this.#s?
new Promise(t=>{this.#e.timer(1,t)}):(this.#r+=fd(e),this.#n.push(e),this.#n.length===1&&this.#m(),new Promise(t=>{this.#i=
t,this.#l()}))}close(){this.#s??=()=>this.#t.close(),this.#l()}fail(e){this.#s??=()=>this.#t.error(e),this.#n=[],this.#r=
0,this.ignoreDisconnect(),this.#l()}ignoreDisconnect(){this.#c=void 0,this.#a?.cancel()}#u(e){this.#o=!1,this.#c?.(),this.
fail(e)}#l(){this.#o&&(this.#n.length||this.#s)&&(this.#o=!1,this.#n.length?this.#d():this.#s?.()),this.#r<1048576&&this.#i?.()}#d(){
let e=this.#n.shift();this.#r-=fd(e),this.#m(),this.#t.enqueue(e)}#m(){this.#a?.cancel(),!(!this.#n.length||!this.#c)&&(this.#a=
this.#e.timer(3e4,()=>this.#u(new Error("The response was cut off because the client read nothing for 30000 ms."))))}};var ky=2500,Ey=2e3,Vo=class{client;#e;#t;#n=!1;#r;constructor(e,t,r){this.#e=e,this.#t=t,this.client=new Qo(e,()=>{let o=`\
The response did not end within ${r} ms after the client disconnected. Increase "drain" to let it finish.`;this.#r=e.timer(
r,()=>{this.#n=!0,t.abort(new DOMException(o,"AbortError"))})})}async copy(e,t){let r=e.getReader(),{signal:o}=this.#t,s,
i=()=>{s=this.#o(r,o.reason)},a=Ue(o,()=>{this.client.fail(o.reason),this.#n?this.#r=this.#e.timer(ky,i):i()});try{let c=await r.
read();for(c.done||t(c.value);!c.done;c=await r.read())await this.client.write(c.value);o.throwIfAborted()}finally{a(),this.
client.ignoreDisconnect(),this.#r?.cancel(),await s}}#o(e,t){return new Promise(r=>{let o=this.#e.timer(Ey,r),s=()=>r(o.
cancel());e.cancel(t).then(s,s)})}};var Sy='Use "ifAvailable", and return a response such as HTTP 409 if the lease is null.';async function QL(n,e,...t){let{
context:r,settingsFor:o}=ar(n,"respond"),{clock:s}=r,[i,a,c]=typeof t[0]=="function"?[void 0,...t]:t;if(typeof a!="funct\
ion"&&R("callback",a,"a function"),c!==void 0)throw new w("Options go before the callback: respond(locks, name, options,\
 callback).");jt("respond",i,["skipIfHeld"],Sy),o(i,{renews:!0,extraOptions:["ifAvailable","drain"]});let{drain:l="25s",
...u}=i??{},m=j("drain",l,0,864e5);return new Promise((d,f)=>{let p,h=n.request(e,u,async y=>{if(!y)return a(null);let g=new AbortController,
E=await a(Ty(y,g));if(E?.body===null)return E;E?.body?.getReader||he("The callback's result",E,"a Response"),p=new Vo(s,
g,m);let V=new Response(p.client.body,E);V.headers.delete("content-length");let me,x=()=>{me=s.timer(0,()=>{g.signal.aborted||
d(V)})},be=md(E),qe=dn=>{be&&(be(dn)||V.headers.delete("content-encoding"),x())};return be||x(),await p.copy(E.body,qe).
finally(()=>me?.cancel()),V});h.then(()=>p?.client.close(),y=>p?.client.fail(y)),h.then(d,f)})}function Ty(n,e){return Ue(
n.signal,()=>e.abort(n.signal.reason)),Object.create(n,{signal:{get:()=>n.signal.aborted?n.signal:e.signal}})}import{context as xe,metrics as Py,trace as Iy}from"@opentelemetry/api";var Ry=[.005,.01,.025,.05,.075,.1,.25,.5,.75,1,2.5,5,7.5,10,30,60],Oy=[.01,.05,.1,.25,.5,1,2.5,5,10,30,60,300,900,3600];
function pd(n){let e=(d,f,p)=>n.createHistogram(d,{description:f,unit:"s",advice:{explicitBucketBoundaries:p}}),t=(d,f,p)=>n.
createCounter(d,{description:p,unit:f}),r=e("holdfast.wait.duration","Time spent waiting for a lock, whether or not it w\
as acquired.",Ry),o=e("holdfast.hold.duration","Time for which a lock was held.",Oy),s=d=>n.createUpDownCounter(d,{description:"\
Locks currently held.",unit:"{hold}"}),i=s("holdfast.hold.active"),a=s("holdfast.active_holds"),c=t("holdfast.contention\
s","{contention}","Calls that found the lock held by another caller."),l=t("holdfast.renewals","{renewal}","Automatic re\
newals that succeeded."),u=t("holdfast.losses","{loss}","Locks that were lost before they were released."),m=t("holdfast\
.failures","{failure}","Requests that the server rejected or did not respond to.");return{waited:(d,f)=>r.record(d,f),held:(d,f)=>o.
record(d,f),holding(d,f){i.add(d,f),a.add(d,f)},event({type:d,reason:f,during:p,repeated:h},y){d==="waiting"&&c.add(1,y),
d==="renewed"&&l.add(1,y),d==="lost"&&u.add(1,{...y,"holdfast.lost.reason":f}),d==="failed"&&!h&&m.add(1,{...y,"holdfast\
.operation":p})}}}import{context as xy,createContextKey as vy,SpanStatusCode as Ay,trace as hd}from"@opentelemetry/api";var bd=vy("holdfast call"),Li="holdfast.lock.name",Ci="holdfast.outcome",kd="holdfast.attempts",yd="holdfast.lost.reason",
Ly={TIMEOUT:"timeout",BACKEND:"failed",CLOSED:"closed",OPTIONS:"refused",LOST:"failed"},gd=({names:n})=>n.join(", ");function Xo(n,e){
return e.setValue(bd,n)}function Ed(n,e,t,r=()=>{}){function o(i){try{return Yo({[Li]:r(i)})}catch{return{}}}function s(){
let i=t.monotonic();return()=>(t.monotonic()-i)/1e3}return{wait(i,a){let c=s(),l={names:i,sent:0,renewals:0},u=gd(l),m=n.
startSpan("holdfast.wait",{attributes:{[Li]:u}},a);l.wait=m;let d=(f,p)=>{l.wait&&(delete l.wait,m.setAttribute(Ci,f).end(),
e().waited(c(),{...o(u),[Ci]:f,..._i(p)}))};return{call:l,inside:Xo(l,hd.setSpan(a,m)),settle:d,fail(f){Ee(f)&&l.wait&&wd(
m,f),Ee(f,"TIMEOUT")&&l.wait?.setAttribute(kd,l.sent+f.attempts),Ee(f)?d(Ly[f.code],f):d("aborted")}}},hold(i,a,c){let{signal:l}=a,
u=gd(i),m=s(),d={[Li]:u,"holdfast.lock.owner":a.owner,"holdfast.lock.fence":Ny(a)},f=n.startSpan("holdfast.hold",{attributes:Yo(
d)},c);e().holding(1,o(u)),i.hold=f;let p=!1,h=(y,g=l.aborted?l.reason:void 0)=>{if(p)return;p=!0;let{outcome:E,reason:V}=i.
ending??y,me=Yo({[Ci]:E,[yd]:V});f.setAttributes(me),e().holding(-1,o(u)),e().held(m(),{...o(u),...me,..._i(g)})};return l.
addEventListener("abort",()=>{let{reason:y}=l.reason;f.addEvent("holdfast.lost",{[yd]:y}),h({outcome:"lost",reason:y})}),
{inside:hd.setSpan(c,f),end:h,close(y=l.aborted?l.reason:void 0){i.hold&&(delete i.hold,y!==void 0&&wd(f,y),f.setAttribute(
"holdfast.renewals",i.renewals).end())}}},reported(i){e().event(i,o(i.name));let a=xy.active().getValue(bd);a?.names.includes(
i.name)&&(Cy(a,i),_y(a,i))}}}function Cy(n,e){let{type:t,attempts:r,owner:o,during:s}=e;(t==="waiting"||t==="acquired"||
s==="acquire")&&n.wait?.setAttributes(Yo({[kd]:n.sent+r,"holdfast.lock.owner":o})),t==="waiting"&&n.wait?.setAttribute("\
holdfast.contended",!0),e.retrying&&n.wait?.addEvent("holdfast.failed",Sd(e)),t==="acquired"&&(n.sent+=r)}function _y(n,e){
let{type:t,reason:r,during:o}=e,{hold:s,names:i}=n;s&&(t==="renewed"&&n.renewals++,t==="released"&&i.length===1&&(n.ending=
{outcome:"released"}),t==="lost"&&(n.ending={outcome:"lost",reason:r}),!(t!=="failed"||o==="acquire")&&(o==="release"&&(n.
ending={outcome:"not released"}),s.addEvent("holdfast.failed",Sd(e))))}function Sd({during:n,error:e}){return{"holdfast.\
operation":n,"exception.message":e?.message}}function wd(n,e){let{message:t}=Object(e);n.setAttributes(_i(e)),n.setStatus(
{code:Ay.ERROR,message:t??String(e)})}function _i(n){return n===void 0?{}:{"error.type":Object(n).name||"_OTHER"}}function Ny(n){
try{return n.fence}catch{return}}function Yo(n){return Object.fromEntries(Object.entries(n).filter(([,e])=>e!==void 0))}function cC(n={}){let{tracer:e=Iy.getTracer("holdfast"),meter:t,nameInMetrics:r,clock:o=zn}=n,s,a=Ed(e,()=>(s??=pd(t??Py.
getMeter("holdfast")),s),o,r);return{onEvent:a.reported,traced:c=>Td(c,a)}}function Td(n,e){async function t(i,a,c,l="se\
rved"){let u=xe.active(),m=e.wait([i].flat(),u),d,f;try{let p=await xe.with(m.inside,()=>c(h=>{if(m.settle(h?"acquired":
"busy"),!h)return xe.with(u,()=>a(h));let y=e.hold(m.call,h,u);return d={lease:h,span:y},xe.with(y.inside,()=>a(Ni(h,{handOver:()=>Od(
h,y)})))}));return m.settle(l),p}catch(p){throw f=p,m.fail(p),p}finally{d?.span.end(qy(d.lease,f),f),d?.span.close(f)}}async function r(i,...a){
let c=m=>n.request(i,...m),l=a.find(m=>typeof m=="function");return l?t(i,l,m=>c(a.map(d=>d===l?m:d)),"busy"):c(a)}async function o(i,a){
let c=xe.active(),l=e.wait([i].flat(),c);try{let u=await xe.with(l.inside,a);return l.settle(u?"acquired":"busy"),u&&xd(
u,l.call,e.hold(l.call,u,c))}catch(u){throw l.fail(u),u}}let s=n[xt];return{...n,...s&&{[xt]:()=>({...s(),watch:t})},request:r,
acquire:(i,...a)=>o(i,()=>n.acquire(i,...a)),tryAcquire:(i,...a)=>o(i,()=>n.tryAcquire(i,...a)),restore:(i,a)=>Dy(n.restore(
i,a),e),wrap(i,a){n.wrap(i,a);let{name:c,...l}=a;return Nr(i,async function(...u){let m=typeof c=="function"?c(...u):c;return r(
m,l,f=>f?i.apply(this,u):void 0)})},withOptions:i=>Td(n.withOptions(i),e)}}function Rd(n){return!!Cr(n)?.isFreed}function qy(n,e){
if(Rd(n))return{outcome:"released"};let{names:t=[n.name]}=n;return Ee(e,"LOST")&&t.includes(`${e.lockName}`)?{outcome:"l\
ost",reason:e.reason}:{outcome:"not released"}}function Od(n,e){let t=n.handOver();return e.end({outcome:"handed over"}),
t}function xd(n,e,t){let r=Xo(e,t.inside);n.signal.addEventListener("abort",()=>t.close());async function o(){try{let s=await xe.
with(r,()=>n.release());return t.end({outcome:s?"released":"lost"}),t.close(),s}catch(s){throw t.end({outcome:"not relea\
sed"},s),t.close(s),s}}return Ni(n,{release:o,...ut(async()=>{if(await xe.with(r,()=>n[Symbol.asyncDispose]()),Rd(n)){t.
end({outcome:"released"}),t.close();return}o().catch(()=>{})}),handOver(){let s=Od(n,t);return t.close(),s}})}function Dy(n,e){
let t={names:[n.name],sent:0,renewals:0},r;async function o(s){let i=xe.active(),a=await xe.with(Xo(t,i),s);return n.held&&
(r??=xd(n,t,e.hold(t,n,i))),a}return Ni(n,{verify:()=>o(()=>n.verify()),extend:s=>o(()=>n.extend(s)),release:()=>(r??n).
release(),...ut(()=>(r??n)[Symbol.asyncDispose]()),handOver:()=>(r??n).handOver()})}function Ni(n,e){return Object.create(
Object.create(n,Object.getOwnPropertyDescriptors(e)))}export{mn as LockBackendError,fn as LockClosedError,ke as LockError,at as LockLostError,w as LockOptionsError,it as LockTimeoutError,
kx as LocksObject,gt as SingleFlightError,af as createLocks,IL as database,BR as deleteResult,Ex as durableObject,cC as instrument,
MS as ioredis,Ee as isLockError,YT as quorum,QL as respond,GR as singleFlight,Yf as upstash};
